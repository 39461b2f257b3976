// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"encoding/hex"
	"fmt"
	"strings"

	"ferrite/deploy/image"
	"ferrite/node"
)

// digits is the length of a sum by the name that Python's hashlib, and so the agent, has for its algorithm.
var digits = map[string]int{
	"md5": 32, "sha1": 40, "sha224": 56, "sha256": 64, "sha384": 96, "sha512": 128, "sha512_224": 56, "sha512_256": 64,
	"sha3_224": 56, "sha3_256": 64, "sha3_384": 96, "sha3_512": 128, "blake2s": 64, "blake2b": 128, "sm3": 64, "ripemd160": 40,
}

// checksum returns an image's checksum or its URL; algo is "" for image_checksum. An agent refuses half of the os_hash pair, and
// compares sums as lower-case text.
func checksum(info map[string]any) (algo, sum string) {
	algo, sum = strings.ToLower(str(info, "image_os_hash_algo")), str(info, "image_os_hash_value")
	if algo == "" || sum == "" {
		algo, sum = "", str(info, "image_checksum")
	}
	if !strings.Contains(sum, "/") {
		sum = strings.ToLower(sum)
	}
	return algo, strings.TrimSpace(sum)
}

func isWebURL(s string) bool {
	return strings.HasPrefix(s, "http://") || strings.HasPrefix(s, "https://")
}

// toldByLength reports whether the length of a sum tells this algorithm. The cache and files of sums know no others.
func toldByLength(algo string) bool {
	return algo == "" || image.Algorithm(strings.Repeat("0", digits[algo])) == algo
}

// validateChecksum refuses a checksum that no image can have. The agent would find that out after it has overwritten the disk.
func validateChecksum(info map[string]any) error {
	algo, sum := checksum(info)
	_, notHex := hex.DecodeString(sum)
	switch {
	case algo != "" && digits[algo] == 0:
		return fmt.Errorf("image_os_hash_algo is %.40q: wanted sha256, sha512, or another name from Python's hashlib", algo)
	case sum == "" || isWebURL(sum):
		return nil
	case algo == "" && image.Algorithm(sum) == "":
		return fmt.Errorf("image_checksum is %.140q: wanted 32, 64 or 128 hexadecimal digits, or the http or https URL of a checksum file", node.MaskURLs(sum))
	case algo != "" && (notHex != nil || len(sum) != digits[algo]):
		return fmt.Errorf("image_os_hash_value is %.140q, %d characters: wanted the %d hexadecimal digits of %s, or the http or https URL of a checksum file",
			node.MaskURLs(sum), len(sum), digits[algo], algo)
	}
	return nil
}
