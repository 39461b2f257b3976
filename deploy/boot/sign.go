// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"strconv"
	"strings"
	"time"
)

// Sign returns a path segment that grants access until a time: firmware has no passwords, and loses query strings.
func Sign(key []byte, what string, until time.Time) string {
	at := strconv.FormatInt(until.Unix(), 10)
	return at + "." + base64.RawURLEncoding.EncodeToString(mac(key, what, at))
}

// Check verifies a signature against all currently valid keys.
func Check(keys [][]byte, what, signature string, now time.Time) error {
	at, sum, _ := strings.Cut(signature, ".")
	until, err := strconv.ParseInt(at, 10, 64)
	given, err2 := base64.RawURLEncoding.Strict().DecodeString(sum)
	if err != nil || err2 != nil {
		return errors.New("boot: the URL has no proper signature")
	}
	for _, key := range keys {
		if !hmac.Equal(given, mac(key, what, at)) {
			continue
		}
		if now.Unix() > until {
			return errors.New("boot: the URL is out of date: start the machine again")
		}
		return nil
	}
	return errors.New("boot: the URL is not of this cluster, or too old")
}

func mac(key []byte, what, at string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(what + "\x00" + at))
	return h.Sum(nil)
}
