// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"errors"
	"fmt"
)

// The formats that the cache reads.
const (
	Raw   = "raw"
	QCOW2 = "qcow2"
)

// HeadSize is how many bytes from the start of a file Format needs.
const HeadSize = 512

const (
	packedBy  = "it is packed by %s: wanted a raw or qcow2 image: unpack it on its server"
	container = "it is a %s image: wanted raw or qcow2: run qemu-img convert on it"
)

// signature tells a format by its first bytes.
type signature struct {
	offset               int
	magic, name, message string
}

// refused are formats that would pass for raw, and leave a machine that does not boot. The cache unpacks those that have decoders.
var refused = []signature{
	{0, "\x1f\x8b", "gzip", packedBy},
	{0, "\xfd7zXZ", "xz", packedBy},
	{0, "\x28\xb5\x2f\xfd", "zstd", packedBy},
	{1, "\x2a\x4d\x18", "zstd", packedBy}, // a skippable frame, with which pzstd begins
	{0, "\x04\x22\x4d\x18", "lz4", packedBy},
	{0, "7z\xbc\xaf\x27\x1c", "7z", packedBy},
	{0, "BZh", "bzip2", packedBy},
	{0, "PK\x03\x04", "zip", packedBy},
	{257, "ustar", "tar", packedBy},
	{0, "KDMV", "VMDK", container},
	{0, "# Disk DescriptorFile", "VMDK", container},
	{0, "vhdxfile", "VHDX", container},
	{0, "conectix", "VHD", container},
	{0, "QED\x00", "QED", container},
	{64, "\x7f\x10\xda\xbe", "VDI", container},
}

// Format tells Raw from QCOW2 by the first bytes of a file, and refuses what is neither.
func Format(head []byte) (string, error) {
	text := bytes.ToLower(bytes.TrimSpace(head))
	switch {
	case len(head) == 0:
		return "", errors.New("it is empty")
	case bytes.HasPrefix(head, []byte("QFI\xfb")):
		return QCOW2, nil
	case bytes.HasPrefix(text, []byte("<!doctype")), bytes.HasPrefix(text, []byte("<html")):
		return "", errors.New("it is a web page: wanted a raw or qcow2 image")
	}
	if f, ok := recognize(head); ok {
		return "", fmt.Errorf(f.message, f.name)
	}
	return Raw, nil
}

func recognize(head []byte) (signature, bool) {
	for _, f := range refused {
		if len(head) > f.offset && bytes.HasPrefix(head[f.offset:], []byte(f.magic)) {
			return f, true
		}
	}
	return signature{}, false
}
