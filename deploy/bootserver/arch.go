// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"ferrite/deploy/boot"
	"ferrite/internal/host/cpuarch"
	"ferrite/node"
)

// asReported returns the node with the architecture that its machine's iPXE reports. That is right also before the first inspection.
func asReported(n *node.Node, arch string) *node.Node {
	if arch == "" || arch == cpuarch.OfNode(n.Properties) {
		return n
	}
	seen := *n
	seen.Properties = node.With(n.Properties, "cpu_arch", arch)
	return &seen
}

// checkKernel keeps a kernel from a machine that has reported another architecture. With an error, it has closed the file.
func (s *Server) checkKernel(n *node.Node, f boot.File, arch string) error {
	if arch == "" || f.Content == nil {
		return nil
	}
	built := cpuarch.OfReader(f.Content)
	_, err := f.Content.Seek(0, io.SeekStart)
	if err == nil && cpuarch.Conflict(built, arch) {
		err = fmt.Errorf("the kernel is for %s, and the machine is %s: %s", built, arch, kernelAdvice(n.BootsInstance(), n.Rescues(), arch))
		s.refuseMachine(n, err)
	}
	if err != nil {
		_ = f.Content.Close()
	}
	return err
}

// refuseMachine reports why a machine gets nothing to boot. Only its console would show the answer.
func (s *Server) refuseMachine(n *node.Node, why error) {
	s.Logger.Warn("a machine cannot get what it boots", "node", n.UUID, "error", why)
	s.noteFailure(n, why.Error())
}

func kernelAdvice(instance, rescue bool, arch string) string {
	if instance {
		return "name a kernel and a ramdisk for " + arch + " in instance_info"
	}
	prefix := "deploy"
	if rescue {
		prefix = "rescue"
	}
	return fmt.Sprintf("add %[1]s:URL to the settings %[2]s_kernel_by_arch and %[2]s_ramdisk_by_arch, or set %[2]s_kernel and %[2]s_ramdisk in driver_info", arch, prefix)
}

// CheckArch refuses a kernel, and for a CD a boot loader, that was built for another processor than the node's. The common settings may
// name files of any architecture, so it reads their first bytes. A file that cannot be read or recognized passes.
func (s *Server) CheckArch(n *node.Node, kernel string, cd, instance, rescue bool) error {
	arch := cpuarch.OfNode(n.Properties)
	if !cpuarch.Known(arch) && !cd {
		return nil // iPXE will report it
	}
	built := s.Cache.Architecture(kernel)
	if cpuarch.Conflict(built, arch) {
		return fmt.Errorf("the kernel %s is for %s, and the node's cpu_arch is %s: %s, or correct properties.cpu_arch; nothing was done to the machine",
			node.MaskURLs(kernel), built, arch, kernelAdvice(instance, rescue, arch))
	}
	if !cd {
		return nil
	}
	loaders, err := s.bootloaders(n)
	if err != nil {
		return err
	}
	switch loader := s.Cache.Architecture(loaders[0]); {
	case cpuarch.Conflict(loader, arch):
		return fmt.Errorf("the boot loader %s is for %s, and the node's cpu_arch is %[3]s: add %[3]s:URL to the setting bootloader_by_arch, "+
			"or set bootloader in driver_info; nothing was done to the machine", node.MaskURLs(loaders[0]), loader, arch)
	default:
		return checkPair(built, loader)
	}
}

// checkPair refuses a CD that no machine could boot.
func checkPair(kernel, loader string) error {
	if cpuarch.Conflict(kernel, loader) {
		return fmt.Errorf("the CD's kernel is for %s and its boot loader for %s: set the node's properties.cpu_arch, "+
			"and name the files for it in deploy_kernel_by_arch, deploy_ramdisk_by_arch and bootloader_by_arch", kernel, loader)
	}
	return nil
}

// findARM64 is find for an ARM64 program. A site that has only such machines may keep it in boot_folders under the name for x86.
func (s *Server) findARM64(name, x86Name, distribution string) string {
	found := s.find(name, distribution)
	if found != "" && filepath.Dir(found) != distribution {
		return found
	}
	if other := s.find(x86Name, distribution); cpuarch.OfFile(other) == cpuarch.ARM64 {
		return other
	}
	return found
}

// ipxe returns the file with iPXE for x86 or ARM64: the one that pxe.ipxe_bootfile_name_by_arch names, or else the default; "" = neither is here.
func (s *Server) ipxe(arch string, bios bool) string {
	if found := s.find(boot.IPXENames(s.IPXENames).For(arch, bios), ipxeFolder); found != "" {
		return found
	}
	if arch == cpuarch.ARM64 {
		return s.findARM64(boot.IPXEForARM64, boot.IPXEForUEFI, ipxeFolder)
	}
	return s.find(boot.IPXENames{}.For(arch, bios), ipxeFolder)
}

// ipxeByHTTP returns the files for firmware that boots by HTTP, by their paths.
func (s *Server) ipxeByHTTP() map[string]string {
	return map[string]string{boot.HTTPPath(cpuarch.X86): s.ipxe(cpuarch.X86, false), boot.HTTPPath(cpuarch.ARM64): s.ipxe(cpuarch.ARM64, false)}
}

// Programs finds the files of iPXE that TFTP serves, by their names. It needs at least one.
func (s *Server) Programs() (map[string]string, error) {
	files := map[string]string{}
	for _, names := range []boot.IPXENames{nil, s.IPXENames} { // DHCP servers may still name the defaults
		with := Server{Config: Config{Folders: s.Folders, IPXENames: names}}
		for _, m := range []struct {
			arch string
			bios bool
		}{{cpuarch.X86, true}, {cpuarch.X86, false}, {cpuarch.ARM64, false}} {
			if file := with.ipxe(m.arch, m.bios); file != "" {
				files[filepath.Join("/", names.For(m.arch, m.bios))[1:]] = file
			}
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("neither %s nor %s is in boot_folders or %s: install the package ipxe", boot.IPXEForBIOS, boot.IPXEForUEFI, ipxeFolder)
	}
	return files, nil
}

// missingForARM64 names the boot programs that this conductor lacks for ARM64 machines.
func (s *Server) missingForARM64() (missing []error) {
	if s.TFTP != "" && s.ipxe(cpuarch.ARM64, false) == "" {
		missing = append(missing, errors.New(boot.NoIPXEForARM64))
	}
	if _, err := s.bootloaders(asReported(&node.Node{}, cpuarch.ARM64)); err != nil {
		missing = append(missing, err)
	}
	return missing
}

// isBootloader reports whether the settings name a Glance image as a boot loader.
func (s *Server) isBootloader(id string) bool {
	return id == node.GlanceID(s.Bootloader) || slices.ContainsFunc(s.BootloaderByArch, func(pair string) bool {
		_, value := cpuarch.Split(pair)
		return node.GlanceID(value) == id
	})
}
