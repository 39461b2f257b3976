// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"

	"ferrite/internal/text/textfile"
)

// Largest is how many bytes of a config drive an agent writes, unpacked.
const Largest = 64 << 20

// Node identifies the node that a config drive is for.
type Node struct{ UUID, Name string }

// Pack converts a config drive for the agent. given is the value from the API: nil, a string or an object.
func Pack(given any, n Node) (string, error) {
	switch v := given.(type) {
	case nil:
		return "", nil
	case string:
		return packed(v, n)
	case map[string]any:
		files, err := layout(v, n)
		if err != nil {
			return "", err
		}
		iso, err := image(files)
		if err != nil {
			return "", fmt.Errorf("config drive: making the image: %w", err)
		}
		if len(iso) > Largest {
			return "", tooLarge()
		}
		return pack(iso)
	default:
		return "", errors.New("config drive: wanted an object, a URL, or gzipped and base64-encoded text")
	}
}

func tooLarge() error {
	return fmt.Errorf("config drive: it has more than %d MiB unpacked, which agents refuse", Largest>>20)
}

func isURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https")
}

// headSize is how much of a packed drive is examined. It covers the signatures of all file systems.
const headSize = 68 << 10

// packed checks a drive that comes as text. User data in place of an image becomes a drive, since no instance could read it from the
// disk. Other content is the client's own business, as in Ironic.
func packed(text string, n Node) (string, error) {
	if text == "" {
		return "", nil
	}
	if isURL(text) {
		if u, _ := url.Parse(text); u.Host == "" {
			return "", errors.New("config drive: its URL has no host")
		}
		return text, nil
	}
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		return "", errors.New("config drive: wanted gzipped and base64-encoded text, a URL or an object")
	}
	head, headErr := io.ReadAll(io.LimitReader(z, headSize))
	switch rest, err := io.Copy(io.Discard, io.LimitReader(z, Largest+1)); {
	case err != nil || headErr != nil:
		return "", errors.New("config drive: the text is cut short or damaged: it cannot be unpacked to its end")
	case int64(len(head))+rest > Largest:
		return "", tooLarge()
	case len(head) == 0:
		return "", errors.New("config drive: there is nothing in it")
	}
	if user := bareUserData(text, head); user != nil {
		return Pack(map[string]any{"user_data": string(user)}, n)
	}
	return text, nil
}

func pack(iso []byte) (string, error) {
	var b bytes.Buffer
	to := base64.NewEncoder(base64.StdEncoding, &b)
	z := gzip.NewWriter(to)
	_, err := z.Write(iso)
	if err := errors.Join(err, z.Close(), to.Close()); err != nil {
		return "", err
	}
	return b.String(), nil
}

// parts are the keys of an object and the files that they become.
var parts = map[string]string{"meta_data": "meta_data.json", "user_data": "user_data", "network_data": "network_data.json", "vendor_data": "vendor_data2.json"}

// layout is the files of a drive by name. The machine's own names are added to its metadata, unless the client has given others.
func layout(drive map[string]any, n Node) (map[string][]byte, error) {
	for _, key := range slices.Sorted(maps.Keys(drive)) {
		if parts[key] == "" {
			return nil, fmt.Errorf("config drive: there is no %q: wanted meta_data, user_data, network_data or vendor_data", key)
		}
	}
	meta := map[string]any{"uuid": n.UUID}
	if n.Name != "" {
		meta["name"] = n.Name
	}
	if given, ok := drive["meta_data"].(map[string]any); ok {
		maps.Copy(meta, given)
	} else if drive["meta_data"] != nil {
		return nil, errors.New("config drive: meta_data: wanted an object")
	}
	out := map[string][]byte{}
	size := 0
	for key, name := range parts {
		value := drive[key]
		if key == "meta_data" {
			value = meta
		}
		if _, isObject := value.(map[string]any); !isObject && value != nil && key != "user_data" {
			return nil, fmt.Errorf("config drive: %s: wanted an object", key)
		}
		var text []byte
		switch v := value.(type) {
		case nil:
			continue
		case string:
			text = []byte(v)
			if rest, marked := bytes.CutPrefix(text, []byte(textfile.Mark)); marked && isUserData(rest) { // cloud-init would ignore it
				text = rest
			}
		case map[string]any, []any:
			var b bytes.Buffer
			enc := json.NewEncoder(&b)
			enc.SetEscapeHTML(false) // scripts stay readable
			if enc.Encode(v) != nil {
				return nil, fmt.Errorf("config drive: %s: it cannot be written as JSON", key)
			}
			text = bytes.TrimSpace(b.Bytes())
		default:
			return nil, fmt.Errorf("config drive: %s: wanted an object or a text", key)
		}
		if len(text) == 0 {
			continue
		}
		if size += len(text); size > Largest {
			return nil, tooLarge()
		}
		out[name] = text
	}
	return out, nil
}
