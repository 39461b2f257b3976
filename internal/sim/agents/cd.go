// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

const cdSector = 2048

// cd reads an ISO 9660 image by ranges, as a BMC does. It shares no code with the image writer. The first error sticks.
type cd struct {
	farm *Farm
	url  string
	err  error
}

// sectors reads from a sector on; after an error it returns zeros.
func (c *cd) sectors(first, size uint32) []byte {
	size = min(size, 64<<10)
	if c.err == nil {
		from := int64(first) * cdSector
		status, data, err := c.farm.ask(http.MethodGet, c.url, http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", from, from+int64(size)-1)}}, nil)
		if err == nil && status == http.StatusPartialContent && len(data) == int(size) {
			return data
		}
		c.err = cmp.Or(err, fmt.Errorf("status %d with %d bytes, wanted a range of %d", status, len(data), size))
	}
	return make([]byte, size)
}

// file returns the start of a file below a directory record.
func (c *cd) file(record []byte, path string) []byte {
	data := c.sectors(binary.LittleEndian.Uint32(record[2:]), binary.LittleEndian.Uint32(record[10:]))
	if path == "" {
		return data
	}
	want, rest, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	for r := data; len(r) > 33 && int(r[0]) <= len(r) && 33+int(r[32]) <= int(r[0]); r = r[r[0]:] {
		name, _, _ := strings.Cut(string(r[33:33+int(r[32])]), ";")
		if strings.EqualFold(strings.TrimSuffix(name, "."), want) {
			return c.file(r, rest)
		}
	}
	c.err = cmp.Or(c.err, fmt.Errorf("it has no %s", want))
	return nil
}

// loadCD does what UEFI firmware and GRUB do with the image in the virtual drive.
func (m *machine) loadCD(url string) (*ramdisk, error) {
	c := &cd{farm: m.farm, url: url}
	descriptors := c.sectors(16, 2*cdSector)
	root, bootRecord := descriptors[156:], descriptors[cdSector:]
	if !strings.HasPrefix(string(bootRecord), "\x00CD001\x01EL TORITO") {
		c.err = cmp.Or(c.err, errors.New("it is not bootable"))
	}
	var r *ramdisk
	for line := range strings.Lines(string(c.file(root, "boot/grub/grub.cfg"))) {
		switch words := strings.Fields(strings.ReplaceAll(line, "'", "")); {
		case len(words) < 2:
		case words[0] == "linux":
			c.file(root, words[1])
			r = &ramdisk{params: parameters(words[2:])}
		case words[0] == "initrd":
			for _, file := range words[1:] {
				c.file(root, file)
			}
		}
	}
	if c.err != nil || r == nil {
		return nil, fmt.Errorf("booting the virtual CD: %w", cmp.Or(c.err, errors.New("its grub.cfg names no kernel")))
	}
	return r, nil
}
