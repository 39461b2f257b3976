// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestSignedTokensExpireAndBindTheirFacts(t *testing.T) {
	s, end := signer{[]byte("key")}, time.Unix(1000, 0)
	token := s.sign(end, "a", "b")
	assert.True(t, s.verify(token, end, "a", "b"))
	assert.False(t, s.verify(token, end.Add(time.Second), "a", "b"))
	assert.False(t, s.verify(token, end, "a b"))
	keyless := signer{nil}
	assert.False(t, keyless.verify(keyless.sign(end), end))
}
