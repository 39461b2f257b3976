// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Signer makes tokens that any conductor can check without stored state. It returns the cluster keys, the current one first.
type Signer func() [][]byte

// Sign returns "EXPIRY.MAC". The facts are not in the token: it is valid while the verifier finds the same ones.
func (s Signer) Sign(expires time.Time, facts ...string) string {
	return signedToken(s()[0], expires.Unix(), facts)
}

// Verify reports whether a token was signed for these facts and has not expired.
func (s Signer) Verify(token string, now time.Time, facts ...string) bool {
	text, _, _ := strings.Cut(token, ".")
	expires, err := strconv.ParseInt(text, 10, 64)
	return err == nil && now.Unix() <= expires && slices.ContainsFunc(s(), func(key []byte) bool {
		return len(key) > 0 && hmac.Equal([]byte(token), []byte(signedToken(key, expires, facts)))
	})
}

// Seal returns "EXPIRY.CIPHERTEXT", from which only a conductor of the cluster can read the secret.
func (s Signer) Seal(expires time.Time, secret string) string {
	expiry := strconv.FormatInt(expires.Unix(), 10)
	return expiry + "." + base64.RawURLEncoding.EncodeToString(sealer(s()[0]).Seal(nil, nil, []byte(secret), []byte(expiry)))
}

// Unseal returns the secret of a sealed text, or "" if that is not genuine or has expired.
func (s Signer) Unseal(text string, now time.Time) string {
	expiry, encoded, _ := strings.Cut(text, ".")
	expires, errExpiry := strconv.ParseInt(expiry, 10, 64)
	sealed, err := base64.RawURLEncoding.Strict().DecodeString(encoded)
	if errExpiry != nil || err != nil || now.Unix() >= expires {
		return ""
	}
	for _, key := range s() {
		if secret, err := sealer(key).Open(nil, nil, sealed, []byte(expiry)); err == nil && len(key) > 0 {
			return string(secret)
		}
	}
	return ""
}

func sealer(clusterKey []byte) cipher.AEAD {
	key, _ := hkdf.Key(sha256.New, clusterKey, nil, "ferrite api cookies v1", 32) // none of the three fails with this length
	block, _ := aes.NewCipher(key)
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

func signedToken(clusterKey []byte, expires int64, facts []string) string {
	key, _ := hkdf.Key(sha256.New, clusterKey, nil, "ferrite api tokens v1", sha256.Size) // the length is valid
	mac := hmac.New(sha256.New, key)
	mac.Write(fmt.Appendf(nil, "%d %q", expires, facts))
	return strconv.FormatInt(expires, 10) + "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}
