// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestSignedTokensExpireAndBindTheirFacts(t *testing.T) {
	s, end := Signer(func() [][]byte { return [][]byte{[]byte("key")} }), time.Unix(1000, 0)
	token := s.Sign(end, "a", "b")
	assert.True(t, s.Verify(token, end, "a", "b"))
	assert.False(t, s.Verify(token, end.Add(time.Second), "a", "b"))
	assert.False(t, s.Verify(token, end, "a b"))
	keyless := Signer(func() [][]byte { return [][]byte{nil} })
	assert.False(t, keyless.Verify(keyless.Sign(end), end))
}

func TestSealedTextOpensOnlyUnchangedAndBeforeItExpires(t *testing.T) {
	s, now := Signer(func() [][]byte { return [][]byte{[]byte("key")} }), time.Unix(1000, 0)
	text := s.Seal(now.Add(time.Minute), "secret")
	assert.Equal(t, "secret", s.Unseal(text, now))
	assert.Empty(t, s.Unseal(text, now.Add(time.Minute)))
	for _, changed := range []string{"9" + text, text + "A", text[:len(text)-2], "1060.", "", "."} {
		assert.Empty(t, s.Unseal(changed, now), changed)
	}
}
