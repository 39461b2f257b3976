// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"
)

// diskImage is what nodes are installed from, as instance_info names it.
type diskImage struct {
	url, algo, sum string
	format         string // "raw" or "qcow2"
}

// sumsMost is how much of a file of sums is read.
const sumsMost = 4 << 20

// imageAnswers is how long a server may take to begin an answer.
const imageAnswers = 20 * time.Second

// findImage learns what nodes must know of an image: its sum, which is read or computed if none is given, and its format. What it does
// is told to log.
func findImage(ctx context.Context, log io.Writer, source, checksum string) (diskImage, error) {
	i := diskImage{url: source, format: "raw"}
	u, err := url.Parse(source)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return i, usageError{fmt.Errorf("--image is %q: wanted an http or https URL that the machines reach, since each fetches the image itself", withoutPassword(source))}
	}
	t := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // nobody has exchanged it
	t.ResponseHeaderTimeout = imageAnswers
	web := &http.Client{Transport: t}
	defer web.CloseIdleConnections()
	given := checksum != ""
	switch algo := algoOf(checksum); {
	case !given:
	case algo != "":
		i.algo, i.sum = algo, strings.ToLower(checksum)
	case strings.HasPrefix(checksum, "http://"), strings.HasPrefix(checksum, "https://"):
		if err := i.readSum(ctx, web, checksum); err != nil {
			return i, fmt.Errorf("--checksum: %w", err)
		}
	default:
		return i, usageError{fmt.Errorf("--checksum is %q: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits, or the URL of a file with sums", withoutPassword(checksum))}
	}
	head, err := firstOf(ctx, web, source, 16)
	switch {
	case err != nil && i.sum == "":
		return i, fmt.Errorf("--image: %w: without it no checksum can be computed: name one by --checksum if the machines reach the image", err)
	case err != nil: // they may all the same
		fmt.Fprintf(log, "ferrite: the image cannot be looked at from here (%s); the machines will try\n", plain(err.Error()))
		if strings.HasSuffix(u.Path, ".qcow2") {
			i.format = "qcow2"
		}
	default:
		if i.format, err = formatOf(head); err != nil {
			return i, usageError{fmt.Errorf("--image %s: %w", withoutPassword(source), err)}
		}
	}
	if i.sum != "" {
		return i, nil
	}
	for _, beside := range []string{path.Base(u.Path) + ".sha256", "SHA256SUMS", "SHA512SUMS"} {
		at := u.ResolveReference(&url.URL{Path: "./" + beside}).String()
		if i.readSum(ctx, web, at) == nil {
			fmt.Fprintf(log, "ferrite: %s of the image by %s: %s\n", i.algo, withoutPassword(at), i.sum)
			return i, nil
		}
	}
	fmt.Fprintln(log, "ferrite: no checksum is given: the image is read once to compute it")
	return i, i.compute(ctx, web, log)
}

// compute reads all of the image.
func (i *diskImage) compute(ctx context.Context, web *http.Client, log io.Writer) error {
	res, err := openWeb(ctx, web, i.url, 0)
	if err != nil {
		return fmt.Errorf("--image: %w", err)
	}
	defer res.Body.Close()
	h := sha256.New()
	n, err := io.Copy(h, res.Body)
	if err != nil {
		return fmt.Errorf("--image %s: after %d bytes: %w", withoutPassword(i.url), n, err)
	}
	i.algo, i.sum = "sha256", hex.EncodeToString(h.Sum(nil))
	fmt.Fprintf(log, "ferrite: %d bytes; next time: --checksum %s\n", n, i.sum)
	return nil
}

// readSum takes the image's sum out of a file that tools like sha256sum have written.
func (i *diskImage) readSum(ctx context.Context, web *http.Client, at string) error {
	text, err := firstOf(ctx, web, at, sumsMost)
	if err != nil {
		return err
	}
	u, _ := url.Parse(i.url) // it was parsed before
	name := path.Base(u.Path)
	if i.algo, i.sum = sumIn(string(text), name); i.sum == "" {
		return fmt.Errorf("%s has no SHA-256 or SHA-512 of %s", withoutPassword(at), name)
	}
	return nil
}

// sumLine is "SUM  NAME", "SUM *NAME" or "SHA256 (NAME) = SUM".
var sumLine = regexp.MustCompile(`^(?:([0-9a-fA-F]+)[ \t]+\*?(.+)|SHA(?:256|512) \((.+)\) = ([0-9a-fA-F]+))$`)

// sumIn finds the sum of a file in a text with sums; a lone sum is that of any file.
func sumIn(text, name string) (algo, sum string) {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if a := algoOf(strings.TrimSpace(lines[0])); len(lines) == 1 && a != "" {
		return a, strings.ToLower(strings.TrimSpace(lines[0]))
	}
	for _, line := range lines {
		m := sumLine.FindStringSubmatch(strings.TrimSpace(line))
		if m == nil || path.Base(m[2]+m[3]) != name {
			continue
		}
		if a := algoOf(m[1] + m[4]); a != "" {
			return a, strings.ToLower(m[1] + m[4])
		}
	}
	return "", ""
}

// algoOf is the algorithm of a sum by its length, "" = it is none that agents take by default.
func algoOf(sum string) string {
	if _, err := hex.DecodeString(sum); err != nil {
		return ""
	}
	return map[int]string{64: "sha256", 128: "sha512"}[len(sum)]
}

// formatOf tells an image by its first bytes. Agents write what is packed as it is, and the machine would not start.
func formatOf(head []byte) (string, error) {
	for _, x := range []struct{ magic, kind string }{{"\x1f\x8b", "gzip"}, {"\xfd7zXZ", "xz"}, {"\x28\xb5\x2f\xfd", "zstd"}, {"BZh", "bzip2"}} {
		if bytes.HasPrefix(head, []byte(x.magic)) {
			return "", fmt.Errorf("it is packed by %s: wanted a raw or qcow2 image: unpack it on its server", x.kind)
		}
	}
	switch {
	case len(head) == 0:
		return "", errors.New("it is empty")
	case bytes.HasPrefix(head, []byte("QFI\xfb")):
		return "qcow2", nil
	case bytes.HasPrefix(bytes.ToLower(bytes.TrimSpace(head)), []byte("<!doctype")), bytes.HasPrefix(bytes.ToLower(bytes.TrimSpace(head)), []byte("<html")):
		return "", errors.New("it is a web page: wanted a raw or qcow2 image")
	}
	return "raw", nil
}

// firstOf reads at most so many bytes from the beginning.
func firstOf(ctx context.Context, web *http.Client, from string, most int64) ([]byte, error) {
	res, err := openWeb(ctx, web, from, most)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(io.LimitReader(res.Body, most))
}

// openWeb asks for a file; most 0 = for all of it.
func openWeb(ctx context.Context, web *http.Client, from string, most int64) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return nil, err
	}
	if most > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=0-%d", most-1))
	}
	res, err := web.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPartialContent {
		_ = res.Body.Close()
		return nil, fmt.Errorf("%s answers %s", withoutPassword(from), res.Status)
	}
	return res, nil
}
