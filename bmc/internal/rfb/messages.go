// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rfb

import (
	"encoding/binary"
	"fmt"
	"image/color"
	"io"
	"slices"
)

// pixelFormat is RFC 6143, section 7.4. The arrays hold red, green and blue.
type pixelFormat struct {
	Bits, Depth           uint8
	BigEndian, TrueColour bool
	Max                   [3]uint16
	Shift                 [3]uint8
	_                     [3]byte
}

var defaultFormat = pixelFormat{Bits: 32, Depth: 24, TrueColour: true, Max: [3]uint16{255, 255, 255}, Shift: [3]uint8{16, 8, 0}}

func (f pixelFormat) check() error {
	if !f.TrueColour || f.Bits != 8 && f.Bits != 16 && f.Bits != 32 {
		return fmt.Errorf("RFB pixel format: wanted true colour in 8, 16 or 32 bits, found %+v", f)
	}
	return nil
}

// encode returns the bytes of a pixel for each colour.
func (f pixelFormat) encode(palette color.Palette) (pixels [][]byte) {
	for _, c := range palette {
		var value uint32
		r, g, b, _ := c.RGBA()
		for i, channel := range [3]uint32{r, g, b} {
			value |= (channel * uint32(f.Max[i]) / 0xffff) << f.Shift[i]
		}
		pixel := binary.LittleEndian.AppendUint32(nil, value)[:f.Bits/8]
		if f.BigEndian {
			slices.Reverse(pixel)
		}
		pixels = append(pixels, pixel)
	}
	return pixels
}

// The viewer's messages after their type byte (section 7.5).
type (
	setPixelFormat struct {
		_      [3]byte
		Format pixelFormat
	}
	setEncodings struct {
		_     byte
		Count uint16
	}
	updateRequest struct {
		Incremental bool
		Area        [4]uint16 // Serve ignores it
	}
	keyEvent struct {
		Down   bool
		_      [2]byte
		Keysym uint32
	}
	pointerEvent [5]byte
	cutText      struct {
		_      [3]byte
		Length uint32
	}
)

var messageTypes = map[byte]func() any{
	0: func() any { return new(setPixelFormat) },
	2: func() any { return new(setEncodings) },
	3: func() any { return new(updateRequest) },
	4: func() any { return new(keyEvent) },
	5: func() any { return new(pointerEvent) },
	6: func() any { return new(cutText) },
}

// readMessage decodes the part of a message that has a fixed length.
func readMessage(in io.Reader) (kind byte, message any, err error) {
	if err := binary.Read(in, binary.BigEndian, &kind); err != nil {
		return 0, nil, err
	}
	if messageTypes[kind] == nil {
		return 0, nil, fmt.Errorf("unknown RFB message type %d", kind)
	}
	message = messageTypes[kind]()
	return kind, message, binary.Read(in, binary.BigEndian, message)
}

// readMessages decodes until an error. It skips parts of variable length, so a viewer cannot make it allocate.
func readMessages(in io.Reader, messages chan<- any) error {
	for {
		_, message, err := readMessage(in)
		if err != nil {
			return err
		}
		switch m := message.(type) {
		case *setPixelFormat:
			err = m.Format.check()
		case *setEncodings:
			_, err = io.CopyN(io.Discard, in, 4*int64(m.Count))
		case *cutText:
			_, err = io.CopyN(io.Discard, in, int64(m.Length))
		}
		if err != nil {
			return err
		}
		messages <- message
	}
}
