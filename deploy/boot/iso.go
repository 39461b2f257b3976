// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
)

const (
	networkSize = 64 << 10 // of each network_data.json, padded with blanks

	// Fields of the primary volume descriptor.
	volumeSizeOffset = 16*sector + 80
	publisherOffset  = 16*sector + 318
	publisherSize    = 128
)

// layout is the trailer of a template: the CD's size, and the offsets of the files that differ between nodes (0 = absent).
// It is read from the end, so new fields go in front: older templates in the cache stay valid for all that needs no new field.
type layout struct{ Trust, Size, GRUB, Network, ISOLINUX int64 }

// OpenISO returns one node's CD: a built Template of the given size, with the node's kernel parameters and network data in place.
// Nothing is copied.
func OpenISO(template io.ReaderAt, size int64, p Params, networkData []byte) (*io.SectionReader, error) {
	var l layout
	trailer := int64(binary.Size(l))
	if err := binary.Read(io.NewSectionReader(template, size-trailer, trailer), binary.BigEndian, &l); err != nil {
		return nil, fmt.Errorf("boot: reading the ISO template: %w", err)
	}
	grub, err := GRUB(p)
	if err != nil {
		return nil, err
	}
	if len(networkData) > networkSize {
		return nil, fmt.Errorf("boot: network_data has %d bytes: wanted %d at most on a CD", len(networkData), networkSize)
	}
	patches := map[int64][]byte{l.GRUB: []byte(grub), publisherOffset: padded([]byte(p.Media), publisherSize)}
	if l.Network != 0 {
		patches[l.Network] = padded(networkData, networkSize)
	}
	if p.Trust != nil {
		if l.Trust == 0 || len(p.Trust) > trustSize {
			return nil, fmt.Errorf("boot: the ISO template has no room for %d bytes of certificates", len(p.Trust))
		}
		patches[l.Trust] = p.Trust
	}
	if l.ISOLINUX != 0 {
		if patches[l.ISOLINUX], err = isolinuxConfig(p); err != nil {
			return nil, err
		}
	}
	return io.NewSectionReader(overlay{template, patches}, 0, l.Size), nil
}

func padded(text []byte, size int) []byte {
	out := bytes.Repeat([]byte{' '}, size)
	copy(out, text)
	return out
}

// overlay reads a file with other bytes at some offsets.
type overlay struct {
	base    io.ReaderAt
	patches map[int64][]byte
}

func (o overlay) ReadAt(p []byte, offset int64) (int, error) {
	n, err := o.base.ReadAt(p, offset)
	for at, patch := range o.patches {
		if from, to := max(at, offset), min(at+int64(len(patch)), offset+int64(n)); from < to {
			copy(p[from-offset:to-offset], patch[from-at:])
		}
	}
	return n, err
}
