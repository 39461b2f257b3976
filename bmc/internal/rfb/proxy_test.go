// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rfb

import (
	"bytes"
	"encoding/hex"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReadOnlyViewerSendsNoInput(t *testing.T) {
	const update = "03 01 0001 0002 0003 0004"
	for sent, want := range map[string]string{
		"00 000000 10 10 01 01 001f 003f 001f 0b 05 00 000000":                    "00 000000 10 10 01 01 001f 003f 001f 0b 05 00 000000",
		"04 01 0000 00000061  05 01 0001 0001  06 000000 00000002 0303 " + update: update,
		"02 00 0003 00000007 fffffecb ffffff21":                                   "02 00 0002 00000007 ffffff21", // without power control
		"fa 00 01 04" + update:                                                    "",
	} {
		var server bytes.Buffer
		require.Error(t, dropInput(&server, hex.NewDecoder(strings.NewReader(strings.ReplaceAll(sent, " ", "")))))
		require.Equal(t, strings.ReplaceAll(want, " ", ""), hex.EncodeToString(server.Bytes()))
	}
}

func TestConnectRefusesOtherServers(t *testing.T) {
	for _, greeting := range []string{"SSH-2.0-OpenSSH", "RFB 003.003\n", version + "\x01\x02", version + "\x00", version + "\x01\x01\x00\x00\x00\x01"} {
		server := struct {
			io.Reader
			io.Writer
		}{strings.NewReader(greeting), io.Discard}
		require.ErrorIs(t, Connect(server), ErrIncompatible, "%q", greeting)
	}
}
