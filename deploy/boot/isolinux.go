// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	isolinuxPath       = "isolinux/isolinux.bin"
	isolinuxConfigPath = "isolinux/isolinux.cfg"
	isolinuxConfigSize = 2 * sector
	maxISOLINUXFile    = 1 << 20
	maxCommandLine     = 2000 // x86 kernels take 2,047 bytes, and ISOLINUX adds the names of kernel and ramdisk
)

// isolinuxConfig is a node's isolinux.cfg, padded to its fixed size.
func isolinuxConfig(p Params) ([]byte, error) {
	words, err := p.words()
	if err != nil {
		return nil, err
	}
	line := strings.Join(words, " ")
	if limit := maxCommandLine - len(p.initrds(",")) + len("/initrd"); len(line) > limit {
		return nil, fmt.Errorf("boot: the kernel's parameters take %d bytes: wanted %d at most for a BIOS boot; shorten kernel_append_params", len(line), limit)
	}
	text := "default boot\nlabel boot\nlinux /vmlinuz\ninitrd " + p.initrds(",") + "\nappend " + line
	if p.Withheld {
		text = "say " + withheldText + "\nprompt 1"
	}
	config := bytes.Repeat([]byte{'\n'}, isolinuxConfigSize)
	copy(config, text)
	return config, nil
}

// addISOLINUX puts the files for a legacy BIOS boot into the CD's tree.
func (t Template) addISOLINUX(tree string) error {
	loader := filepath.Join(tree, isolinuxPath)
	if err := cmp.Or(
		os.MkdirAll(filepath.Dir(loader), 0o755),
		os.WriteFile(filepath.Join(tree, isolinuxConfigPath), make([]byte, isolinuxConfigSize), 0o644),
		move("file isolinux.bin", t.ISOLINUX, loader, maxISOLINUXFile),
		move("file ldlinux.c32", t.LDLinux, filepath.Join(tree, "isolinux/ldlinux.c32"), maxISOLINUXFile),
	); err != nil {
		return err
	}
	program, err := os.ReadFile(loader)
	if err == nil && (len(program) < sector || !bytes.Contains(program, []byte("ISOLINUX"))) {
		return errors.New("the file isolinux.bin is not ISOLINUX: wanted the one of the package isolinux")
	}
	return err
}
