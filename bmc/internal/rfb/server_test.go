// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rfb

import (
	"encoding/hex"
	"image"
	"image/color"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// lamp is a column of three blue pixels. A key turns the middle one red.
type lamp struct{ lit uint8 }

func (l *lamp) Press(uint32) { l.lit = 1 }

func (l *lamp) Picture() *image.Paletted {
	p := image.NewPaletted(image.Rect(0, 0, 1, 3), color.Palette{color.RGBA{B: 255, A: 255}, color.RGBA{R: 255, A: 255}})
	p.Pix[1] = l.lit
	return p
}

func TestSessionToTheByte(t *testing.T) {
	viewer, server := net.Pipe()
	require.NoError(t, viewer.SetDeadline(time.Now().Add(time.Minute)))
	done := make(chan error, 1)
	go func() { done <- Serve(server, "n", &lamp{}) }()
	for _, step := range []struct{ name, send, want string }{
		{"version", "", "524642203030332e3030380a"},
		{"security types", "524642203030332e3030380a", "01 01"},
		{"security result", "01", "00000000"},
		{"init", "01", "0001 0003 20 18 00 01 00ff 00ff 00ff 10 08 00 000000 00000001 6e"},
		{"encodings, pointer, clipboard", "02 00 0001 00000000  05 00 0000 0000  06 000000 00000002 6869", ""},
		{"whole screen", "03 00 0000 0000 0001 0003", "0000 0001 0000 0000 0001 0003 00000000 ff000000 ff000000 ff000000"},
		{"big-endian 565", "00 000000 10 10 01 01 001f 003f 001f 0b 05 00 000000", ""},
		{"changed row", "03 01 0000 0000 0001 0003  04 01 0000 00000061", "0000 0001 0000 0001 0001 0001 00000000 f800"},
	} {
		send, err := hex.DecodeString(strings.ReplaceAll(step.send, " ", ""))
		require.NoError(t, err)
		if len(send) > 0 {
			_, err = viewer.Write(send)
			require.NoError(t, err, step.name)
		}
		want := strings.ReplaceAll(step.want, " ", "")
		found := make([]byte, len(want)/2)
		_, err = io.ReadFull(viewer, found)
		require.NoError(t, err, step.name)
		require.Equal(t, want, hex.EncodeToString(found), step.name)
	}
	require.NoError(t, viewer.Close())
	require.ErrorIs(t, <-done, io.EOF)
}

func TestBrokenViewers(t *testing.T) {
	const ready = version + "\x01\x01"
	for input, want := range map[string]string{
		"GET / HTTP/1.1":                   "RFB handshake",
		version + "\x02":                   "RFB handshake",
		ready + "\x63":                     "type 99",
		ready + strings.Repeat("\x00", 20): "wanted true colour",
		ready + "\x06...\xff\xff\xff\xff":  "EOF",
	} {
		conn := struct {
			io.ReadCloser
			io.Writer
		}{io.NopCloser(strings.NewReader(input)), io.Discard}
		require.ErrorContains(t, Serve(conn, "n", &lamp{}), want)
	}
}
