// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"ferrite/internal/host/cpuarch"
)

// The builds of iPXE that firmware loads by TFTP, as Debian names them.
const (
	IPXEForBIOS  = "undionly.kpxe"
	IPXEForUEFI  = "snponly.efi"
	IPXEForARM64 = "ipxe-arm64.efi"
)

// The paths of iPXE for firmware that boots by HTTP. They are equally long, see MaxProxyURL.
const (
	x86Path   = "/boot/ipxe.efi"
	arm64Path = "/boot/aa64.efi"
)

// HTTPPath returns the path at which UEFI firmware fetches iPXE.
func HTTPPath(arch string) string {
	if arch == cpuarch.ARM64 {
		return arm64Path
	}
	return x86Path
}

// IPXENames is the setting pxe.ipxe_bootfile_name_by_arch: pairs like aarch64:ipxe.efi, or x86_64-bios:ipxe.pxe for one boot mode.
type IPXENames []string

// fileName fits into a DHCP packet's file field, and into a line of dnsmasq's.
var fileName = regexp.MustCompile(`^[\w./+-]{1,127}$`)

// Validate refuses what DHCP could not name.
func (l IPXENames) Validate() error {
	const setting = "pxe.ipxe_bootfile_name_by_arch"
	if err := cpuarch.List(l).Validate(setting, "aarch64:ipxe-aa64.efi"); err != nil {
		return err
	}
	for _, pair := range l {
		if _, file := cpuarch.Split(pair); !fileName.MatchString(file) || !filepath.IsLocal(strings.TrimPrefix(file, "/")) {
			return fmt.Errorf("%s holds %.200q: wanted the name of a file on the TFTP server, of at most 127 letters, digits and ./+-_", setting, pair)
		}
	}
	return nil
}

// Given returns the name that the setting has for a machine, or "". On x86, a pair without a boot mode counts for the mode that can run its file.
func (l IPXENames) Given(arch string, bios bool) (name string) {
	mode := "-uefi"
	if bios {
		mode = "-bios"
	}
	for _, pair := range l {
		key, file := cpuarch.Split(pair)
		if base, ok := strings.CutSuffix(key, mode); ok && cpuarch.Name(base) == arch {
			return file
		}
		if key == arch && (arch != cpuarch.X86 || bios != strings.EqualFold(filepath.Ext(file), ".efi")) {
			name = file
		}
	}
	return name
}

// For returns the name of iPXE for an x86 or ARM64 machine.
func (l IPXENames) For(arch string, bios bool) string {
	switch {
	case arch == cpuarch.ARM64:
		return cmp.Or(l.Given(arch, false), IPXEForARM64)
	case bios:
		return cmp.Or(l.Given(arch, true), IPXEForBIOS)
	}
	return cmp.Or(l.Given(arch, false), IPXEForUEFI)
}
