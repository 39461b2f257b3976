// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

const (
	cdSector = 2048
	cdRange  = 64 << 10 // bytes of one request
)

// errAtPrompt ends a boot for good: GRUB does not return to the firmware.
var errAtPrompt = errors.New("its grub.cfg names no kernel, so GRUB waits at its prompt")

// cd reads an ISO 9660 image by ranges, as a BMC does. It shares no code with the image writer. The first error sticks.
type cd struct {
	farm *Farm
	url  string
	err  error
}

// ReadAt sends one request. After an error it leaves p as it is.
func (c *cd) ReadAt(p []byte, from int64) (int, error) {
	if c.err != nil {
		return 0, c.err
	}
	status, data, err := c.farm.ask(http.MethodGet, c.url, http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", from, from+int64(len(p))-1)}}, nil)
	if err == nil && status == http.StatusPartialContent && len(data) == len(p) {
		return copy(p, data), nil
	}
	c.err = cmp.Or(err, fmt.Errorf("status %d with %d bytes, wanted a range of %d", status, len(data), len(p)))
	return 0, c.err
}

// start returns the first range of a file; after an error it returns zeros.
func start(file *io.SectionReader) []byte {
	data := make([]byte, min(file.Size(), cdRange))
	_, _ = file.ReadAt(data, 0) // the CD keeps the error
	return data
}

// file returns a file below a directory record. One that is missing is empty.
func (c *cd) file(record []byte, path string) *io.SectionReader {
	file := io.NewSectionReader(c, int64(binary.LittleEndian.Uint32(record[2:]))*cdSector, int64(binary.LittleEndian.Uint32(record[10:])))
	if path == "" {
		return file
	}
	want, rest, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	for r := start(file); len(r) > 33 && int(r[0]) <= len(r) && 33+int(r[32]) <= int(r[0]); r = r[r[0]:] {
		name, _, _ := strings.Cut(string(r[33:33+int(r[32])]), ";")
		if strings.EqualFold(strings.TrimSuffix(name, "."), want) {
			return c.file(r, rest)
		}
	}
	c.err = cmp.Or(c.err, fmt.Errorf("it has no %s", want))
	return io.NewSectionReader(c, 0, 0)
}

// load reads a file that a machine boots: all of it if the link has a limit, and otherwise its start.
func (c *cd) load(m *machine, file *io.SectionReader) {
	if c.farm.link.Mbit == 0 {
		start(file)
		return
	}
	_, err := io.Copy(io.Discard, m.throughLink(bufio.NewReaderSize(file, cdRange)))
	c.err = cmp.Or(c.err, err)
}

// loadCD does what UEFI firmware and GRUB do with the image in the virtual drive.
func (m *machine) loadCD(url string) (*ramdisk, error) {
	c := &cd{farm: m.farm, url: url}
	descriptors := start(io.NewSectionReader(c, 16*cdSector, 2*cdSector))
	root, bootRecord := descriptors[156:], descriptors[cdSector:]
	if !strings.HasPrefix(string(bootRecord), "\x00CD001\x01EL TORITO") {
		c.err = cmp.Or(c.err, errors.New("it is not bootable"))
	}
	var r *ramdisk
	for line := range strings.Lines(string(start(c.file(root, "boot/grub/grub.cfg")))) {
		switch words := strings.Fields(strings.ReplaceAll(line, "'", "")); {
		case len(words) < 2:
		case words[0] == "linux":
			c.load(m, c.file(root, words[1]))
			r = &ramdisk{params: parameters(words[2:])}
		case words[0] == "initrd":
			for _, file := range words[1:] {
				c.load(m, c.file(root, file))
			}
		}
	}
	if c.err != nil || r == nil {
		return nil, fmt.Errorf("booting the virtual CD: %w", cmp.Or(c.err, errAtPrompt))
	}
	return r, nil
}
