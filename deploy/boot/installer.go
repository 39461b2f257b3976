// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"strings"
)

// InstallerScript boots an installer with its user's arguments. Ours come first, because Debian's installer hands what follows "---" on to
// the installed system. It retries the two files, and never asks for the script again: that is given out only until the initrd is.
func InstallerScript(kernel, initrd, arguments string) (string, error) {
	words, err := Params{Append: arguments}.words()
	if err == nil {
		err = checkScriptURLs(kernel, initrd)
	}
	if err != nil {
		return "", err
	}
	return fmt.Sprintf(`#!ipxe
:go
imgfree
kernel %s initrd=ramdisk BOOTIF=01-${netX/mac:hexhyp} %s || goto again
initrd --name ramdisk %s || goto again
boot
:again
sleep 5
goto go
`, kernel, strings.Join(words, " "), initrd), nil
}
