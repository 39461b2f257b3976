// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package passwordkey

import (
	"encoding/base64"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func countingKey() (k Key) {
	for i := range byte(32) {
		k = append(k, i)
	}
	return k
}

// Never change these values: fleets have passwords from this derivation.
func TestTheDerivationIsFrozen(t *testing.T) {
	k := countingKey()
	assert.Equal(t, "bcd5ff85fa45", k.Fingerprint())
	assert.Equal(t, "Xb1rQ1-Rl1OD9HC", k.Password("r07n01"))
	assert.Equal(t, "Pw2xW8-BO5mp9oT", k.Password("R07n01"))
}

func TestPasswordsHaveOneShapeAndDiffer(t *testing.T) {
	k, seen := countingKey(), map[string]bool{}
	for i := range 1000 {
		password := k.Password(fmt.Sprint("n", i))
		require.Regexp(t, `^[A-Z][a-z]\d[A-Za-z]{2}\d-([A-Za-z]{2}\d){2}[A-Za-z]{2}$`, password)
		for at := range len(password) - 1 {
			require.False(t, strings.EqualFold(password[at:at+1], password[at+1:at+2]), password)
		}
		require.False(t, seen[password])
		seen[password] = true
	}
}

func TestAKeyInPlaceOfItsFileIsNotQuoted(t *testing.T) {
	key := base64.StdEncoding.EncodeToString(countingKey())
	_, err := Read(key, io.Discard)
	require.Error(t, err)
	assert.NotContains(t, err.Error(), key)
}
