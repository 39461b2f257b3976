// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rfb

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"io"
	"time"
)

const (
	version      = "RFB 003.008\n"
	securityNone = 1
	securityOK   = "\x00\x00\x00\x00"
	refreshEvery = 100 * time.Millisecond
)

// Display is what a viewer sees and types on. Serve calls it from its own goroutine only.
type Display interface {
	// Picture returns the screen. Size and palette never change, and a picture that has been returned is never modified.
	Picture() *image.Paletted
	// Press takes a key as an X11 keysym.
	Press(keysym uint32)
}

// Serve talks to one viewer until the connection ends or the viewer breaks the protocol. It closes the connection.
func Serve(conn io.ReadWriteCloser, name string, d Display) error {
	defer conn.Close()
	if err := handshake(conn, name, d.Picture().Rect.Size()); err != nil {
		return err
	}
	var readErr error
	messages := make(chan any)
	go func() {
		defer close(messages)
		readErr = readMessages(conn, messages)
	}()
	defer func() {
		_ = conn.Close()
		for range messages { // waits for the reader
		}
	}()

	s := session{display: d, format: defaultFormat, out: bufio.NewWriterSize(conn, 32<<10)}
	refresh := time.NewTicker(refreshEvery)
	defer refresh.Stop()
	for {
		select {
		case m, open := <-messages:
			if !open {
				return readErr
			}
			s.take(m)
		case <-refresh.C: // also limits the rate of updates that a viewer can ask for
			if err := s.update(); err != nil {
				return err
			}
		}
	}
}

// accept does a server's side of the handshake up to ServerInit.
func accept(conn io.ReadWriter) error {
	for _, step := range []struct{ send, want string }{{version, version}, {string([]byte{1, securityNone}), string([]byte{securityNone})}} {
		found, err := exchange(conn, step.send, len(step.want))
		if err != nil {
			return err
		}
		if found != step.want {
			return fmt.Errorf("RFB handshake: wanted %q, found %q", step.want, found)
		}
	}
	_, err := exchange(conn, securityOK, 1) // the screen is shared whatever ClientInit says
	return err
}

func handshake(conn io.ReadWriter, name string, size image.Point) error {
	if err := accept(conn); err != nil {
		return err
	}
	b, _ := binary.Append(appendWords(nil, size.X, size.Y), binary.BigEndian, defaultFormat) // of fixed size: cannot fail
	_, err := conn.Write(appendText(b, name))
	return err
}

func exchange(conn io.ReadWriter, send string, replySize int) (string, error) {
	if _, err := io.WriteString(conn, send); err != nil {
		return "", err
	}
	return readString(conn, replySize)
}

func readString(in io.Reader, size int) (string, error) {
	b := make([]byte, size)
	_, err := io.ReadFull(in, b)
	return string(b), err
}

// appendText appends a text behind its 32-bit length.
func appendText(b []byte, text string) []byte {
	return append(appendWords(b, len(text)>>16, len(text)), text...)
}

// session is the state of one viewer.
type session struct {
	display Display
	out     *bufio.Writer
	format  pixelFormat
	shown   *image.Paletted // nil = the viewer needs the whole screen
	asked   bool            // an update request is unanswered
}

func (s *session) take(message any) {
	switch m := message.(type) {
	case *setPixelFormat:
		s.format = m.Format
	case *updateRequest:
		s.asked = true
		if !m.Incremental {
			s.shown = nil
		}
	case *keyEvent:
		if m.Down {
			s.display.Press(m.Keysym)
		}
	}
}

// update sends the band of rows that has changed, if the viewer has asked for it.
func (s *session) update() error {
	if !s.asked {
		return nil
	}
	picture := s.display.Picture()
	top, bottom := 0, picture.Rect.Dy()
	unchanged := func(y int) bool { return s.shown != nil && bytes.Equal(row(s.shown, y), row(picture, y)) }
	for top < bottom && unchanged(top) {
		top++
	}
	for top < bottom && unchanged(bottom-1) {
		bottom--
	}
	if top == bottom {
		return nil
	}
	s.shown, s.asked = picture, false

	// FramebufferUpdate, one rectangle, its position and size, encoding Raw. Flush reports the errors of all writes.
	_, _ = s.out.Write(appendWords(nil, 0, 1, 0, top, picture.Rect.Dx(), bottom-top, 0, 0))
	pixels := s.format.encode(picture.Palette)
	for y := top; y < bottom; y++ {
		for _, index := range row(picture, y) {
			_, _ = s.out.Write(pixels[index])
		}
	}
	return s.out.Flush()
}

func row(p *image.Paletted, y int) []byte { return p.Pix[y*p.Stride:][:p.Rect.Dx()] }

// appendWords appends the low 16 bits of each number.
func appendWords(b []byte, words ...int) []byte {
	for _, w := range words {
		b = binary.BigEndian.AppendUint16(b, uint16(w)) // truncation is intended
	}
	return b
}
