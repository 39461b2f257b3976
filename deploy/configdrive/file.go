// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"ferrite/deploy/internal/padded"
	"ferrite/internal/text/textfile"
)

// maxLayers bounds how often a file is decoded or unpacked. Gzipped user data that was packed for the API has three layers.
const maxLayers = 4

const gzipMagic = "\x1f\x8b"

// FromFile returns the value for [Pack] that a user's file stands for. The file holds a file system image, user data, a JSON object
// with the parts of a drive, or a URL, in any common encoding, gzipped or in base64. It refuses what is evidently a mistake, and warns of
// what only a reader that we do not know could use.
func FromFile(data []byte) (drive any, warnings []string, err error) { return fromFile(data, false) }

// FromFileForOtherReader is FromFile for a user who has said that another program reads the drive: no content is taken for a mistake.
func FromFileForOtherReader(data []byte) (drive any, warnings []string, err error) {
	return fromFile(data, true)
}

func fromFile(data []byte, otherReader bool) (drive any, warnings []string, err error) {
	if data, err = unwrap(data); err != nil {
		return nil, nil, err
	}
	if fs := fileSystemOf(data); fs != nil {
		if warnings, err = fs.check(data); err == nil {
			drive, err = pack(data)
		}
	} else {
		drive, warnings, err = fromText(data)
	}
	unread, isUnread := errors.AsType[unreadError](err)
	forOthers := otherReader || unread.foreign && marked(data)
	if isUnread && forOthers {
		warnings = []string{unread.error.Error()}
		drive, err = asItIs(data)
	}
	if err == nil {
		_, err = Pack(drive, Node{})
	}
	if err != nil {
		return nil, nil, err
	}
	return drive, warnings, nil
}

func beginsWith(data []byte, first string) bool {
	return bytes.HasPrefix(bytes.TrimSpace(data), []byte(first))
}

func isBinary(data []byte) bool { return bytes.IndexByte(data, 0) >= 0 }

// marked reports whether a file shows what it is meant to be: user data by "#", parts by "{", and an image by a zero byte.
func marked(data []byte) bool {
	return beginsWith(data, "#") || beginsWith(data, "{") || isBinary(data)
}

// asItIs returns the drive for a file that no known reader would use.
func asItIs(data []byte) (drive any, err error) {
	switch {
	case beginsWith(data, "{"):
		drive, _, err = fromJSON(data)
		return drive, err
	case isBinary(data) && !beginsWith(data, "#"):
		return pack(data)
	}
	return map[string]any{"user_data": string(data)}, nil
}

// UserDataFromFile returns the text of a file with user data, which may be encoded and packed as for [FromFile]. [CheckUserData] judges it.
func UserDataFromFile(data []byte) (string, error) {
	data, err := unwrap(data)
	switch {
	case err != nil:
		return "", err
	case fileSystemOf(data) != nil:
		return "", errWholeDrive
	}
	if unread, ok := errors.AsType[unreadError](checkText(data)); ok { // a request holds only text
		return "", fmt.Errorf("%w; if another program reads it, give it with --config-drive", unread.error)
	}
	return string(data), checkText(data)
}

var errWholeDrive = errors.New("wanted user data, found a whole config drive or its URL")

// CheckUserData refuses a text that none of cloud-init, Ignition and Talos would read.
func CheckUserData(text string) (warnings []string, err error) {
	text = strings.TrimPrefix(text, textfile.Mark) // as Pack does
	drive, warnings, err := fromText([]byte(text))
	if parts, _ := drive.(map[string]any); err == nil && parts["user_data"] != text {
		return nil, unreadError{error: fmt.Errorf("%w, or other JSON", errWholeDrive)}
	}
	return warnings, err
}

// unwrap removes gzip and base64, and converts text to UTF-8 without a byte-order mark.
func unwrap(data []byte) (_ []byte, err error) {
	for range maxLayers + 1 {
		if bytes.HasPrefix(data, []byte(gzipMagic)) {
			if data, err = unpack(bytes.NewReader(data)); err != nil {
				return nil, err
			}
			continue
		}
		if fileSystemOf(data) != nil {
			return data, nil
		}
		text := textfile.Decode(data)
		if fileSystemOf(text) != nil {
			return nil, errors.New(`the image was saved as text, as ">" does in PowerShell, which damages it: copy the original file`)
		}
		if isBinary(text) { // it is not text in any encoding
			return data, nil
		}
		inner, ok := fromBase64(text)
		if !ok {
			return text, nil
		}
		data = inner
	}
	return nil, fmt.Errorf("it is packed more than %d times", maxLayers)
}

// fromBase64 decodes a text if that yields something known. A plain word is valid base64, too.
func fromBase64(text []byte) ([]byte, bool) {
	data, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(text))
	if err != nil && !bytes.HasPrefix(data, []byte(gzipMagic)) { // gzip reports one that is cut short
		return nil, false
	}
	inner := textfile.Decode(data)
	return data, bytes.HasPrefix(data, []byte(gzipMagic)) || fileSystemOf(data) != nil || isUserData(inner) || json.Valid(inner)
}

func unpack(r io.Reader) (data []byte, err error) {
	z, err := padded.Gzip(r)
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(z, Largest+1))
	}
	switch {
	case err != nil:
		return nil, errors.New("it is cut short or damaged: gzip cannot unpack it to its end")
	case len(data) > Largest:
		return nil, tooLarge()
	}
	return data, nil
}

// checkText refuses a file that is empty or no text in UTF-8.
func checkText(data []byte) error {
	const wanted = "wanted user data, a JSON object, or an ISO 9660 or FAT image"
	if len(bytes.TrimSpace(data)) == 0 {
		return errors.New("the file is empty")
	}
	err := textfile.CheckUTF8("the user data", data)
	if err == nil {
		return nil
	}
	for _, format := range otherFormats {
		if format.matches(data) {
			return unreadError{error: fmt.Errorf("the file is %s: %s", format.name, wanted)}
		}
	}
	if isBinary(data) {
		err = errors.New("the file is neither text in UTF-8 or UTF-16 nor a file system that cloud-init reads: " + wanted)
	}
	blank := len(bytes.Trim(data, "\x00")) == 0
	return unreadError{err, !blank && !cloudConfig.Match(data)}
}

func fromText(text []byte) (drive any, warnings []string, err error) {
	if err := checkText(text); err != nil {
		return nil, nil, err
	}
	trimmed := string(bytes.TrimSpace(text))
	switch {
	case strings.HasPrefix(trimmed, "{"):
		return fromJSON(text)
	case isURL(trimmed):
		return trimmed, nil, nil
	}
	warnings, err = checkUserData(text)
	return map[string]any{"user_data": string(text)}, warnings, err
}

// fromJSON reads the parts of a drive, or a configuration of Ignition, which is user data.
func fromJSON(text []byte) (drive any, warnings []string, err error) {
	if err := textfile.CheckJSON(text); err != nil {
		return nil, nil, err
	}
	var object map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // long numbers keep their digits
	if err := decoder.Decode(&object); err != nil {
		return nil, nil, err
	}
	if object["ignition"] != nil {
		return map[string]any{"user_data": string(text)}, nil, nil
	}
	// This form passes user data for any reader, so cloud-init's rules only give warnings.
	user, _ := object["user_data"].(string)
	if data := []byte(strings.TrimPrefix(user, textfile.Mark)); cloudConfig.Match(data) {
		if err := checkCloudConfig(data); err != nil {
			warnings = append(warnings, "user_data: "+err.Error())
		}
	} else if user != "" && !isUserData(data) && !json.Valid(data) {
		warnings = append(warnings, "cloud-init ignores this user_data: for it, "+wantedFirstLine)
	}
	return object, warnings, nil
}

// bareUserData returns the user data that a client has packed in place of an image, or nil. head is the start of the unpacked text.
func bareUserData(text string, head []byte) []byte {
	mayBeUserData := isUserData(textfile.Decode(head)) || bytes.HasPrefix(head, []byte(gzipMagic))
	if !mayBeUserData || fileSystemOf(head) != nil {
		return nil
	}
	if data, err := unwrap([]byte(text)); err == nil && fileSystemOf(data) == nil && isUserData(data) {
		return data
	}
	return nil
}
