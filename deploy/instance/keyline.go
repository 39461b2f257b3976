// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"encoding/base64"
	"errors"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
)

// unknownKey is a public key of a type that the library does not know, such as DSA. We only pass it on.
type unknownKey struct {
	kind string
	blob []byte
}

func (k unknownKey) Type() string                      { return k.kind }
func (k unknownKey) Marshal() []byte                   { return k.blob }
func (unknownKey) Verify([]byte, *ssh.Signature) error { return errors.ErrUnsupported }

// typeAndKey matches the start of a line: its options, which may have blanks between quotes, its type and its key.
var typeAndKey = regexp.MustCompile(`^\s*((?:[^\s"]|"(?:[^"\\]|\\.)*")+[ \t]+)??([\w.@-]+)[ \t]+(AAAA\S+)`)

// standIn replaces an unknown key in its line, so that the library reads the options and the comment.
const standIn = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// parseKeyLine reads one line of authorized_keys.
func parseKeyLine(line string) (key ssh.PublicKey, comment string, options []string, err error) {
	key, comment, options, _, err = ssh.ParseAuthorizedKey([]byte(line))
	found := typeAndKey.FindStringSubmatch(line)
	if err == nil || found == nil || isKnownType(found[2]) {
		return key, comment, options, err
	}

	blob, err := base64.StdEncoding.DecodeString(found[3])
	unknown := unknownKey{kind: found[2], blob: blob}
	if err != nil || !unknown.isWellFormed() {
		return nil, "", nil, errors.New("the key is damaged")
	}
	_, comment, options, _, err = ssh.ParseAuthorizedKey([]byte(found[1] + standIn + line[len(found[0]):]))
	return unknown, comment, options, err
}

func isKnownType(kind string) bool {
	secure, insecure := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms()
	return slices.Contains(slices.Concat(secure.PublicKeyAuths, secure.HostKeys, insecure.HostKeys), kind)
}

// isWellFormed reports whether the key begins with its type, and has whole fields after that.
func (k unknownKey) isWellFormed() bool {
	var field struct {
		Value string
		Rest  []byte `ssh:"rest"`
	}
	if ssh.Unmarshal(k.blob, &field) != nil || field.Value != k.kind || len(field.Rest) == 0 {
		return false
	}
	for len(field.Rest) > 0 && !isCertificate(k) { // a certificate also has fields without a length
		if ssh.Unmarshal(field.Rest, &field) != nil {
			return false
		}
	}
	return true
}

func isCertificate(key ssh.PublicKey) bool { return strings.Contains(key.Type(), "-cert") }
