// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package padded

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func member(t *testing.T, text string) string {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Name = "disk.raw"
	_, err := io.WriteString(z, text)
	require.NoError(t, errors.Join(err, z.Close()))
	return b.String()
}

func content(file io.Reader) (string, error) {
	r, err := Gzip(file)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(r)
	return string(text), err
}

func TestWhatFollowsTheLastMemberIsIgnored(t *testing.T) {
	a, b, zeros := member(t, "a"), member(t, "b"), strings.Repeat("\x00", 10_000)
	for i, file := range []string{a + b, a + member(t, "") + b, a + b + "\x00", a + b + zeros, a + zeros + b + zeros, a + b + "-----BEGIN PGP", a + b + "\n"} {
		got, err := content(strings.NewReader(file))
		require.NoError(t, err, i)
		assert.Equal(t, "ab", got, i)
	}
}

func TestAFileThatEndsInsideAMemberIsAnError(t *testing.T) {
	a := member(t, "a")
	for size := range 2 * len(a) {
		_, err := content(strings.NewReader((a + a)[:size]))
		assert.Equal(t, size == len(a), err == nil, "%d of 2 times %d bytes: %v", size, len(a), err)
	}
	_, err := content(io.MultiReader(strings.NewReader(a+"\x00\x00\x00"), iotest.ErrReader(io.ErrClosedPipe)))
	require.ErrorIs(t, err, io.ErrClosedPipe)
}

func TestADamagedMemberIsNotTakenForASignature(t *testing.T) {
	a := member(t, "a")
	for i, tail := range []string{"\x1e" + a[1:], "\x00" + a[1:], a[:1] + "x" + a[2:], a[:2] + "x" + a[3:], "\x00\x00\x00" + strings.Repeat("x", longestSignature+1)} {
		_, err := content(strings.NewReader(a + tail))
		require.ErrorIs(t, err, errDamagedMember, i)
	}
}
