// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cpuarch

import (
	"bytes"
	"compress/gzip"
	"debug/pe"
	"encoding/binary"
	"io"
	"os"
)

// StartSize is how much of a file OfProgram needs. A FAT image has its folders behind its tables.
const StartSize = 256 << 10

var peMachines = map[uint16]string{
	pe.IMAGE_FILE_MACHINE_AMD64: X86, pe.IMAGE_FILE_MACHINE_ARM64: ARM64,
	pe.IMAGE_FILE_MACHINE_RISCV64: "riscv64", pe.IMAGE_FILE_MACHINE_LOONGARCH64: "loongarch64",
}

// OfProgram returns the architecture of a Linux kernel, an EFI program or an EFI system partition by its first bytes; "" = they do not say,
// or the partition serves several.
func OfProgram(start []byte) string {
	if z, err := gzip.NewReader(bytes.NewReader(start)); err == nil { // some distributions compress ARM64 kernels
		start, _ = io.ReadAll(io.LimitReader(z, 4096)) // the stream is cut off
	}
	has := func(offset int64, mark string) bool {
		return offset < int64(len(start)) && bytes.HasPrefix(start[offset:], []byte(mark))
	}
	switch {
	case has(0x38, "ARM\x64"):
		return ARM64
	case has(0x1fe, "\x55\xaa") && has(0x202, "HdrS"):
		return X86
	case has(0, "MZ") && len(start) >= 0x40:
		if at := int64(binary.LittleEndian.Uint32(start[0x3c:])); has(at, "PE\x00\x00") && at+6 <= int64(len(start)) {
			return peMachines[binary.LittleEndian.Uint16(start[at+4:])]
		}
	case has(0x1fe, "\x55\xaa") && bytes.Contains(start[:90], []byte("FAT")):
		x86, arm := bytes.Contains(start, []byte("BOOTX64 EFI")), bytes.Contains(start, []byte("BOOTAA64EFI"))
		if x86 && !arm {
			return X86
		}
		if arm && !x86 {
			return ARM64
		}
	}
	return ""
}

// OfReader is OfProgram for the start of a stream. One that cannot be read has no architecture.
func OfReader(r io.Reader) string {
	start, _ := io.ReadAll(io.LimitReader(r, StartSize))
	return OfProgram(start)
}

// OfFile is OfReader for a local file.
func OfFile(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	return OfReader(f)
}
