// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"

	"ferrite/internal/host/cpuarch"
	"ferrite/node"
)

// loader is a boot program for CDs, and where Debian keeps it.
type loader struct{ file, folder, debianPackage, purpose string }

var (
	grub      = loader{"gcdx64.efi", "/usr/lib/grub/x86_64-efi/monolithic", "grub-efi-amd64-bin", "GRUB"}
	grubARM64 = loader{"gcdaa64.efi", "/usr/lib/grub/arm64-efi/monolithic", "grub-efi-arm64-bin:arm64", "GRUB for ARM64"}
	isolinux  = loader{"isolinux.bin", "/usr/lib/ISOLINUX", "isolinux", "ISOLINUX for a node in BIOS mode"}
	ldlinux   = loader{"ldlinux.c32", "/usr/lib/syslinux/modules/bios", "syslinux-common", isolinux.purpose}
)

// LoaderFolders are the folders of Debian's boot programs for CDs. The cache must be allowed to read them.
func LoaderFolders() []string {
	return []string{grub.folder, grubARM64.folder, isolinux.folder, ldlinux.folder}
}

// bootloaders returns the URL of a node's GRUB, and for an x86 node in BIOS mode also those of isolinux.bin and ldlinux.c32.
func (s *Server) bootloaders(n *node.Node) (_ []string, err error) {
	arch, byArch := cpuarch.OfNode(n.Properties), cpuarch.List(s.BootloaderByArch)
	efi := cmp.Or(text(n.DriverInfo, "bootloader"), byArch.Get(arch), s.Bootloader)
	if !cpuarch.Known(arch) {
		arch, efi = cpuarch.X86, cmp.Or(efi, byArch.Get(cpuarch.X86))
	}
	if efi == "" {
		usual, ok := map[string]loader{cpuarch.X86: grub, cpuarch.ARM64: grubARM64}[arch]
		if !ok {
			return nil, fmt.Errorf("an ISO image needs GRUB for %[1]s: add %[1]s:URL to the setting bootloader_by_arch", arch)
		}
		if efi, err = s.loaderURL(usual); err != nil {
			return nil, fmt.Errorf("%w, or set bootloader or bootloader_by_arch", err)
		}
	}
	if arch != cpuarch.X86 || n.BootMode != "bios" && n.DeployBootMode(s.DefaultBootMode) != "bios" {
		return []string{efi}, nil
	}
	program, err := s.loaderURL(isolinux)
	module, errModule := s.loaderURL(ldlinux)
	return []string{efi, program, module}, cmp.Or(err, errModule)
}

func (s *Server) loaderURL(l loader) (string, error) {
	found := s.find(l.file, l.folder)
	if l == grubARM64 {
		found = s.findARM64(l.file, grub.file, l.folder)
	}
	if found == "" {
		return "", fmt.Errorf("an ISO image needs %s, and %s is neither in boot_folders nor in %s: install the package %s on each conductor", l.purpose, l.file, l.folder, l.debianPackage)
	}
	path, err := filepath.Abs(found)
	return (&url.URL{Scheme: "file", Path: path}).String(), err
}
