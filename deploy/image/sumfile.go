// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"ferrite/internal/text/textfile"
)

var (
	// plainLine is "SUM  NAME" or "SUM *NAME".
	plainLine = regexp.MustCompile(`^([0-9a-fA-F]+)[ \t]+\*?(.+)$`)
	// taggedLine is "SHA256 (NAME) = SUM" as BSD writes it, or "SHA2-256(NAME)= SUM" as OpenSSL does.
	taggedLine = regexp.MustCompile(`^([^(]*)\((.+)\)[ \t=:]+([0-9a-fA-F]+)$`)
	// sizedName is a name behind a column with the file's size.
	sizedName = regexp.MustCompile(`^[0-9]+[ \t]+\*?(.+)$`)
	// algorithmName finds the name of a hash in a tag or a comment. Those of the first group have sums of the same lengths as ours.
	algorithmName = regexp.MustCompile(`(?i)\b(?:(blake\w*|b2|sha-?3[-_]\d+|shake\w*|sha2?-?512[-_/t]\d+|keccak\w*|whirlpool|streebog\w*|skein\w*|sm3|md4|xxh\w*)|md5|sha2?-?(?:256|512))(?:sums?)?\b`)
)

// FindChecksum returns the strongest MD5, SHA-256 or SHA-512 that a file of sums lists for a name, in lower case; "" = none. A lone sum
// fits any name. The name in a folder counts only if the bare name is not listed. A sum that its tag, or the last comment with the name of
// a hash, gives to another algorithm does not count, whatever its length.
func FindChecksum(file []byte, name string) (sum string) {
	text := textfile.Decode(file)
	if lone := strings.TrimSpace(string(text)); Algorithm(lone) != "" {
		return strings.ToLower(lone)
	}
	inFolder, foreign := "", false
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "#") {
			if m := algorithmName.FindStringSubmatch(strings.ReplaceAll(line, name, "")); m != nil {
				foreign = m[1] != ""
			}
			continue
		}
		listed, found := readLine(line, foreign)
		if m := sizedName.FindStringSubmatch(listed); m != nil && listed != name {
			listed = m[1]
		}
		switch listed = path.Clean(listed); {
		case Algorithm(found) == "":
		case listed == name && len(found) > len(sum):
			sum = found
		case path.Base(listed) == name && len(found) > len(inFolder):
			inFolder = found
		}
	}
	return strings.ToLower(cmp.Or(sum, inFolder))
}

// readLine returns the name and sum of a line. foreign says that a line without a tag has a sum of another algorithm.
func readLine(line string, foreign bool) (name, sum string) {
	if m := plainLine.FindStringSubmatch(line); m != nil && Algorithm(m[1]) != "" && !foreign {
		return m[2], m[1]
	}
	if m := taggedLine.FindStringSubmatch(line); m != nil {
		if tag := algorithmName.FindStringSubmatch(m[1]); tag != nil && tag[1] == "" {
			return m[2], m[3]
		}
	}
	return "", ""
}
