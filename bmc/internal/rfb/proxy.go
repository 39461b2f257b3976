// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rfb

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// ErrIncompatible says that a server has answered, but not with RFB 3.8 without authentication.
var ErrIncompatible = errors.New("wanted a VNC server with RFB 3.8 and security type None")

// Connect does a viewer's side of the handshake. The server's next message is ServerInit.
func Connect(server io.ReadWriter) error {
	found, err := readString(server, len(version))
	if err != nil {
		return err
	}
	if !strings.HasPrefix(found, "RFB ") || found < version {
		return fmt.Errorf("%w, found the greeting %q", ErrIncompatible, found)
	}
	count, err := exchange(server, version, 1)
	if err != nil {
		return err
	}
	types, err := readString(server, int(count[0]))
	if err != nil {
		return err
	}
	if !strings.ContainsRune(types, securityNone) {
		return fmt.Errorf("%w, found the security types %d", ErrIncompatible, []byte(types))
	}
	result, err := exchange(server, string(rune(securityNone)), len(securityOK))
	if err != nil {
		return err
	}
	if result != securityOK {
		return fmt.Errorf("%w, found a refusal", ErrIncompatible)
	}
	_, err = server.Write([]byte{1}) // ClientInit: shared, so that no viewer disconnects another
	return err
}

// Refuse ends a viewer's handshake with a reason that the viewer displays.
func Refuse(viewer io.ReadWriter, reason string) error {
	if _, err := exchange(viewer, version, len(version)); err != nil {
		return err
	}
	_, err := viewer.Write(appendText([]byte{0}, reason)) // no security types
	return err
}

// Proxy joins a viewer to a server that has passed Connect, until either side ends. It closes both. With readOnly, the server
// receives no input.
func Proxy(viewer, server io.ReadWriteCloser, readOnly bool) error {
	closeBoth := func() { _, _ = viewer.Close(), server.Close() }
	if err := accept(viewer); err != nil {
		closeBoth()
		return err
	}
	done := make(chan struct{})
	defer func() { closeBoth(); <-done }()
	go func() {
		defer close(done)
		defer closeBoth()
		_, _ = io.Copy(viewer, server) // the other direction reports the closed connection
	}()
	if readOnly {
		return dropInput(server, bufio.NewReader(viewer))
	}
	_, err := io.Copy(server, viewer)
	return err
}

// dropInput forwards only the messages that ask for pictures.
func dropInput(server io.Writer, viewer io.Reader) error {
	for {
		kind, message, err := readMessage(viewer)
		if err != nil {
			return err
		}
		switch m := message.(type) {
		case *setPixelFormat, *updateRequest:
			err = writeMessage(server, kind, m)
		case *setEncodings:
			encodings := make([]int32, m.Count)
			if err = binary.Read(viewer, binary.BigEndian, encodings); err == nil {
				encodings = slices.DeleteFunc(encodings, func(e int32) bool { return !displayOnly(e) })
				err = writeMessage(server, kind, setEncodings{Count: uint16(len(encodings))}, encodings)
			}
		case *cutText:
			_, err = io.CopyN(io.Discard, viewer, int64(m.Length))
		}
		if err != nil {
			return err
		}
	}
}

// displayOnly reports whether an encoding only affects pictures. Others announce extensions with further messages from the viewer,
// such as resizing or power control.
func displayOnly(encoding int32) bool {
	const desktopSize, lastRect, cursor = -223, -224, -239
	pixels := encoding >= 0 && encoding <= 255
	quality := encoding >= -32 && encoding <= -23
	compression := encoding >= -256 && encoding <= -247
	return pixels || quality || compression || encoding == desktopSize || encoding == lastRect || encoding == cursor
}

func writeMessage(out io.Writer, parts ...any) (err error) {
	var b []byte
	for _, part := range parts {
		if b, err = binary.Append(b, binary.BigEndian, part); err != nil {
			return err
		}
	}
	_, err = out.Write(b)
	return err
}
