// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"strings"
)

// GRUBSize is how long each grub.cfg is: a CD image is the same for all nodes but for these bytes.
const GRUBSize = 4096

// GRUB is the grub.cfg of a CD that has the kernel as /vmlinuz and the ramdisk as /initrd, filled up to GRUBSize.
func GRUB(p Params) (string, error) {
	words, err := p.words()
	if err != nil {
		return "", err
	}
	for i, w := range words {
		words[i] = "'" + strings.ReplaceAll(w, `"`, "") + "'" // GRUB would escape double quotes, and adds its own where there is a blank
	}
	text := "linux /vmlinuz " + strings.Join(words, " ") + "\ninitrd " + p.initrds(" ") + "\nboot\n"
	if p.Withheld {
		text = "echo " + withheldText + "\nsleep 86400\n" // GRUB then waits at its prompt, which clears the screen
	}
	if len(text) > GRUBSize {
		return "", fmt.Errorf("boot: the kernel's parameters take %d bytes of a CD's grub.cfg: wanted %d at most; shorten kernel_append_params", len(text), GRUBSize)
	}
	return text + strings.Repeat("#", GRUBSize-len(text)), nil
}
