// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"cmp"
	"strconv"
	"strings"
)

// Device holds those fields of a listed disk that hints can name, as printable text. "" = the agent has not given it.
type Device struct {
	Name, HCTL, Path                   string
	Serial, WWN, LongWWN, WWNExtension string
	Size, Model, Vendor, Tran          string
	Rotational                         string
}

// deviceKeys are the agent's names for Device.Fields.
var deviceKeys = [...]string{
	"name", "serial", "wwn", "wwn_with_extension", "hctl", "by_path", "wwn_vendor_extension",
	"size", "model", "vendor", "tran", "rotational",
}

// Fields returns the fields in the order in which they are stored. Those that disks often share come last.
func (d *Device) Fields() [len(deviceKeys)]*string {
	return [...]*string{
		&d.Name, &d.Serial, &d.WWN, &d.LongWWN, &d.HCTL, &d.Path, &d.WWNExtension,
		&d.Size, &d.Model, &d.Vendor, &d.Tran, &d.Rotational,
	}
}

// DeviceOf reads a disk of a listing. It leaves out texts that are too long to be stored.
func DeviceOf(disk map[string]any) (d Device) {
	for k, field := range d.Fields() {
		if value := disk[deviceKeys[k]]; value != nil {
			*field = storable(firstText(value))
		}
	}

	d.Size = strconv.FormatInt(Size(disk), 10)
	d.Tran = storable(Transport(disk))
	if rotates, known := disk["rotational"].(bool); known {
		d.Rotational = strconv.FormatBool(rotates)
	}
	return d
}

func storable(text string) string {
	if len(text) > longestID {
		return ""
	}
	return strings.TrimSpace(strings.Map(func(c rune) rune { return max(c, ' ') }, text))
}

// Map returns the disk in the layout of a listing.
func (d *Device) Map() map[string]any {
	disk := make(map[string]any, len(deviceKeys))
	for k, field := range d.Fields() {
		if *field != "" {
			disk[deviceKeys[k]] = *field
		}
	}

	disk["size"] = number(d.Size)
	if d.Rotational != "" {
		disk["rotational"] = d.Rotational == "true"
	}
	return disk
}

// Bytes returns its size.
func (d *Device) Bytes() int64 {
	size, _ := strconv.ParseInt(d.Size, 10, 64) // DeviceOf has written it
	return size
}

// SerialID returns the serial number as it is compared; "" = it is missing or a placeholder.
func (d *Device) SerialID() string { return asID(d.Serial) }

// WWNID is SerialID for the WWN. It prefers the long form, because the volumes of one controller share the short one.
func (d *Device) WWNID() string { return asID(cmp.Or(d.LongWWN, d.WWN)) }

// OnUSB reports whether it is a stick, an SD card or a virtual drive of the BMC.
func (d *Device) OnUSB() bool { return d.Tran == "usb" }

// OnSAN reports whether it is known to be a volume of a storage system.
func (d *Device) OnSAN() bool { return d.Tran == "fc" || d.Tran == "fcoe" || d.Tran == "iscsi" }

// Remote reports whether other machines may reach it too. A multipath device hides how it is attached, so it counts.
func (d *Device) Remote() bool { return d.OnSAN() || strings.HasPrefix(d.Name, "/dev/dm-") }

// IsArray reports whether it is a software array.
func (d *Device) IsArray() bool { return strings.HasPrefix(d.Name, "/dev/md") }

// Is reports whether two machines have listed one disk. A controller may give its serial number to all volumes, and
// cheap disks share a WWN, so neither may contradict the other.
func (d *Device) Is(other *Device) bool {
	if d.WWNID() != "" && d.WWNID() == other.WWNID() {
		return d.Remote() || other.Remote() || spelledAlike(d.SerialID(), other.SerialID())
	}
	sameSerial := d.Size == other.Size && strings.EqualFold(d.Serial, other.Serial) && d.SerialID() != ""
	return sameSerial && spelledAlike(d.WWNID(), other.WWNID())
}

// spelledAlike reports whether two IDs may be one: udev adds the model or a prefix, and replaces spaces. A missing ID
// contradicts nothing.
func spelledAlike(a, b string) bool {
	const shortest = 5 // a shorter text is part of another by chance
	a, b = lettersAndDigits(a), lettersAndDigits(b)
	if len(a) > len(b) {
		a, b = b, a
	}
	contained := len(a) >= shortest && strings.Contains(b, a)
	return a == "" || a == b || contained
}

func lettersAndDigits(id string) string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune(" ._-:", c) {
			return -1
		}
		return c
	}, strings.TrimPrefix(id, "0x"))
}
