// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"os"
	"slices"

	"ferrite/deploy/bootserver"
	imagecache "ferrite/deploy/image"
)

// CheckBootPrograms reports why TFTP would have nothing to serve with these boot_folders and pxe.ipxe_bootfile_name_by_arch.
func CheckBootPrograms(folders, names []string) error {
	_, err := (&bootserver.Server{Config: bootserver.Config{Folders: folders, IPXENames: names}}).Programs()
	return err
}

// CheckFilesByArch reads the start of each file that the settings name by architecture, as a conductor would, and says what is wrong.
func CheckFilesByArch(c Config) (count int, flaws []error) {
	by := c.Direct.ByArch
	settings := map[string][]string{
		"deploy_kernel_by_arch": by.Kernels, "deploy_ramdisk_by_arch": by.Ramdisks, "bootloader_by_arch": c.Boot.BootloaderByArch,
		"rescue_kernel_by_arch": by.RescueKernels, "rescue_ramdisk_by_arch": by.RescueRamdisks,
	}
	for _, pairs := range settings {
		count += len(pairs)
	}
	if count == 0 || c.Boot.Listen == "" { // without it, the site serves the files
		return 0, nil
	}
	dir, err := os.MkdirTemp("", "ferrite-check-") // the cache of a running conductor is left alone
	if err != nil {
		return count, []error{err}
	}
	defer func() { _ = os.RemoveAll(dir) }()
	c.Images.Dir, c.Images.Folders = dir, slices.Concat(c.Boot.Folders, bootserver.LoaderFolders())
	if c.Images.Servers, c.Images.Registry, err = c.imageServers(); err != nil {
		return count, []error{err}
	}
	defer c.Images.Registry.Close()
	cache, err := imagecache.Open(c.Images)
	if err != nil {
		return count, []error{err}
	}
	defer cache.Close()
	return count, (&bootserver.Server{Config: c.Boot, Cache: cache}).CheckSettingsByArch(settings)
}
