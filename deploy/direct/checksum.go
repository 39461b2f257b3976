// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"

	"ferrite/deploy/image"
	"ferrite/node"
)

// maxChecksumFile is how many bytes of a checksum file are searched.
const maxChecksumFile = 1 << 20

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

// checkChecksum refuses a checksum that the agent could not use, before the machine boots.
func (s *sources) checkChecksum(ctx context.Context, info map[string]any) error {
	algo, sum := checksum(info)
	if !strings.HasPrefix(sum, "http://") && !strings.HasPrefix(sum, "https://") {
		if algo == "" && sum != "" && image.Algorithm(sum) == "" {
			return fmt.Errorf("image_checksum is %.140q: wanted 32, 64 or 128 hexadecimal digits, or the http or https URL of a checksum file", node.MaskURLs(sum))
		}
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, sourceWait)
	defer cancel()
	if err := s.check(ctx, "checksum file", sum); err != nil || algo != "" {
		return err
	}
	source, _, _ := strings.Cut(str(info, "image_source"), "?")
	key := sum + " " + source
	if s.recent(key) {
		return nil
	}
	if image.Algorithm(image.FindChecksum(readChecksumFile(ctx, sum), path.Base(source))) == "md5" {
		return fmt.Errorf("image_checksum: %s holds an MD5, which agents accept only by name: put the URL into image_os_hash_value and set image_os_hash_algo to md5, or use a SHA-256", node.MaskURLs(sum))
	}
	s.found(key)
	return nil
}

// readChecksumFile returns nil for a file that cannot be read from here: the machine may still reach it.
func readChecksumFile(ctx context.Context, url string) []byte {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil
	}
	a, err := http.DefaultClient.Do(q)
	if err != nil {
		return nil
	}
	defer a.Body.Close()
	text, err := io.ReadAll(io.LimitReader(a.Body, maxChecksumFile))
	if err != nil || a.StatusCode != http.StatusOK {
		return nil
	}
	return text
}
