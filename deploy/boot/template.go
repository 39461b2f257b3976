// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"cmp"
	"debug/pe"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/diskfs/go-diskfs/backend/file"
	"github.com/diskfs/go-diskfs/filesystem/fat16"
	"github.com/diskfs/go-diskfs/filesystem/iso9660"
)

// Template names the local files of a CD that UEFI firmware boots, and with ISOLINUX a legacy BIOS too.
type Template struct {
	Kernel, Ramdisk   string
	Bootloader        string // GRUB for CDs as an EFI program, or an image of an EFI system partition that holds one
	GRUBConfig        string // a further path at which that GRUB looks for its configuration; "" = none
	ISOLINUX, LDLinux string // isolinux.bin and ldlinux.c32 of one version; "" = UEFI only
	Network           bool   // the CD is also a config drive with room for network_data.json
	Trust             bool   // the CD has room for Params.Trust
}

// TemplateOverhead is the disk space that Build needs beyond a copy of its files.
const TemplateOverhead = 2*espSize + 2*trustSize + 1<<20

const (
	sector     = 2048
	espSize    = 8 << 20
	maxESPSize = 0xffff * 512 // El Torito counts a boot image's blocks with 16 bits
	maxISOFile = 4<<30 - 1

	espPath     = "boot/grub/efi.img"
	grubPath    = "boot/grub/grub.cfg"
	networkPath = "openstack/latest/network_data.json"
)

// Build writes the template for OpenISO to the file out. It consumes its input files, which must be on the file system of the folder work.
func (t Template) Build(out, work string) error {
	tree := filepath.Join(work, "tree")
	if err := t.populate(tree); err != nil {
		return err
	}
	f, err := os.Create(out)
	if err != nil {
		return err
	}
	defer f.Close()
	volume, err := iso9660.Create(file.New(f, false), 0, 0, sector, tree)
	if err != nil {
		return err
	}
	options := iso9660.FinalizeOptions{RockRidge: true, VolumeIdentifier: "VMEDIA_BOOT_ISO", ElTorito: &iso9660.ElTorito{
		Entries: []*iso9660.ElToritoEntry{{Platform: iso9660.EFI, Emulation: iso9660.NoEmulation, BootFile: "/" + espPath}},
	}}
	if t.Network {
		options.VolumeIdentifier = "config-2"
	}
	if t.ISOLINUX != "" { // a BIOS reads only the first entry
		bios := &iso9660.ElToritoEntry{Platform: iso9660.BIOS, Emulation: iso9660.NoEmulation, BootFile: "/" + isolinuxPath, BootTable: true}
		options.ElTorito.Entries = append([]*iso9660.ElToritoEntry{bios}, options.ElTorito.Entries...)
	}
	if err := volume.Finalize(options); err != nil {
		return err
	}
	return cmp.Or(renameDotDisk(f), t.appendLayout(f), f.Close())
}

// renameDotDisk changes the Rock Ridge name _disk to .disk. The library would give .disk an empty, invalid ISO 9660 name.
func renameDotDisk(f *os.File) error {
	const nameEntry = "NM\x0a\x01\x00"
	directories := make([]byte, 32*sector)
	if _, err := f.ReadAt(directories, 0); err != nil {
		return err
	}
	at := bytes.Index(directories, []byte(nameEntry+"_disk"))
	if at < 0 {
		return errors.New("the folder _disk is not on the new CD")
	}
	_, err := f.WriteAt([]byte("."), int64(at+len(nameEntry)))
	return err
}

// populate lays out the CD's files.
func (t Template) populate(tree string) error {
	files := map[string][]byte{
		grubPath: make([]byte, GRUBSize),
		// Debian's GRUB finds its CD by /.disk/info (see renameDotDisk). Partition images made for Ironic read the other file.
		"_disk/info":      []byte("Ferrite\n"),
		removableGRUBPath: []byte("source /" + grubPath + "\n"),
	}
	if t.GRUBConfig != "" {
		files[t.GRUBConfig] = files[removableGRUBPath]
	}
	if t.Network {
		files[networkPath] = make([]byte, networkSize)
	}
	if t.Trust {
		files[trustPath] = make([]byte, trustSize)
	}
	for name, data := range files {
		path := filepath.Join(tree, name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644)); err != nil {
			return err
		}
	}
	if t.ISOLINUX != "" {
		if err := t.addISOLINUX(tree); err != nil {
			return err
		}
	}
	esp := filepath.Join(tree, espPath)
	if err := cmp.Or(
		move("kernel", t.Kernel, filepath.Join(tree, "vmlinuz"), maxISOFile),
		move("ramdisk", t.Ramdisk, filepath.Join(tree, "initrd"), maxISOFile),
		move("bootloader", t.Bootloader, esp, maxESPSize),
	); err != nil {
		return err
	}
	return wrapInESP(esp)
}

func move(what, from, to string, limit int64) error {
	if info, err := os.Stat(from); err == nil && (info.Size() == 0 || info.Size() > limit) {
		return fmt.Errorf("the %s has %d bytes: wanted 1 to %d for a CD", what, info.Size(), limit)
	}
	return os.Rename(from, to)
}

// removableNames are the programs that firmware starts from removable media, by processor.
var removableNames = map[uint16]string{pe.IMAGE_FILE_MACHINE_AMD64: "BOOTX64.EFI", pe.IMAGE_FILE_MACHINE_ARM64: "BOOTAA64.EFI"}

// wrapInESP replaces an EFI program by a FAT image that holds it. A FAT image stays as it is.
func wrapInESP(path string) error {
	loader, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if len(loader) > 512 && string(loader[510:512]) == "\x55\xaa" && bytes.Contains(loader[:90], []byte("FAT")) {
		return nil
	}
	program, err := pe.NewFile(bytes.NewReader(loader))
	if err != nil || removableNames[program.Machine] == "" {
		return errors.New("the bootloader is neither an EFI program for x86-64 or ARM64 nor a FAT image: wanted GRUB for CDs, such as gcdx64.efi")
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := f.Truncate(espSize); err != nil {
		return err
	}
	fat, err := fat16.Create(file.New(f, false), espSize, 0, 512, "ESP", true)
	if err != nil {
		return err
	}
	if err := fat.Mkdir("/EFI/BOOT"); err != nil {
		return err
	}
	to, err := fat.OpenFile("/EFI/BOOT/"+removableNames[program.Machine], os.O_CREATE|os.O_RDWR)
	if err != nil {
		return err
	}
	if _, err := to.Write(loader); err != nil {
		return fmt.Errorf("putting the bootloader of %d bytes into a FAT image of %d: %w", len(loader), espSize, err)
	}
	return cmp.Or(to.Close(), f.Close())
}

// appendLayout records, behind the CD's last sector, where a node's own bytes go.
func (t Template) appendLayout(f *os.File) error {
	var sectors [4]byte
	if _, err := f.ReadAt(sectors[:], volumeSizeOffset); err != nil {
		return err
	}
	l := layout{Size: int64(binary.LittleEndian.Uint32(sectors[:])) * sector}
	if err := f.Truncate(l.Size); err != nil { // the library does not fill the last sector
		return err
	}
	volume, err := iso9660.Read(file.New(f, true), l.Size, 0, sector)
	if err != nil {
		return err
	}
	places := map[string]*int64{grubPath: &l.GRUB}
	if t.Network {
		places[networkPath] = &l.Network
	}
	if t.ISOLINUX != "" {
		places[isolinuxConfigPath] = &l.ISOLINUX
	}
	if t.Trust {
		places[trustPath] = &l.Trust
	}
	for name, offset := range places {
		opened, err := volume.OpenFile(name, os.O_RDONLY)
		found, ok := opened.(*iso9660.File)
		if !ok {
			return fmt.Errorf("%s is not on the new CD: %w", name, err)
		}
		*offset = int64(found.Location()) * sector
	}
	return binary.Write(io.NewOffsetWriter(f, l.Size), binary.BigEndian, l)
}
