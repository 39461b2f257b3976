// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// Formats are the formats of disk images that a site permits, by the agent's names; none = DefaultFormats.
type Formats []string

// DefaultFormats are what an agent and the cache can write. gpt is a raw image with a partition table.
var DefaultFormats = Formats{Raw, gpt, QCOW2, iso}

const (
	gpt = "gpt"
	iso = "iso"
	// undeclared is what Ironic calls the format of an image that the agent is to examine.
	undeclared = "unknown"
)

// OrDefault returns the list that is in force.
func (f Formats) OrDefault() Formats {
	if len(f) == 0 {
		return DefaultFormats
	}
	return f
}

// Check refuses a format that is not permitted. Permitting raw also permits a raw image with a partition table.
func (f Formats) Check(format string) error {
	if f = f.OrDefault(); slices.Contains(f, format) || format == gpt && slices.Contains(f, Raw) {
		return nil
	}
	return fmt.Errorf("format %.40q is not in permitted_image_formats: wanted %s", format, strings.Join(f, ", "))
}

// CheckDeclared refuses a value of image_disk_format that the agent would refuse, or take as a reason not to examine a forbidden image.
func (f Formats) CheckDeclared(value any) error {
	if value == nil || value == "" || value == undeclared || value == Raw && f.Check(gpt) == nil {
		return nil
	}
	if err := f.Check(fmt.Sprint(value)); err != nil {
		return fmt.Errorf("instance_info.image_disk_format: %w", err)
	}
	return nil
}

// detect is Format for permitted formats only.
func (f Formats) detect(head []byte) (string, error) {
	format, err := Format(head)
	switch {
	case err != nil:
		return "", err
	case format == Raw && len(head) == HeadSize && bytes.HasSuffix(head, []byte{0x55, 0xaa}):
		return Raw, f.Check(gpt)
	default:
		return format, f.Check(format)
	}
}

// ForAgent checks the first bytes of an image that the agent downloads itself, as the cache would and against the declared format, which
// may be "". It returns the format to name to the agent, which writes a raw image unseen and gives no reason when it refuses another.
func (f Formats) ForAgent(head []byte, declared string) (string, error) {
	if declared == undeclared {
		declared = ""
	}
	if name := Compression(head); name != "" {
		return "", fmt.Errorf("it is packed by %s, which only the conductors unpack: set image_download_source to local, with boot_listen on each conductor, or unpack it on its server", name)
	}
	found, err := f.detect(head)
	if other := otherContainer(head); other != "" && f.Check(other) == nil { // the agent's qemu-img reads more than the cache
		found, err = other, nil
	}
	switch {
	case found == Raw && declared == iso: // its signature lies beyond the first bytes, so the agent decides
		return iso, f.Check(iso)
	case err != nil:
		return "", err
	case declared != "" && declared != found && (declared != gpt || found != Raw):
		return "", fmt.Errorf("it is a %s image, but image_disk_format is %.40q: correct or remove that key of instance_info", found, declared)
	case found == QCOW2:
		return found, checkQCOW2ForAgent(head)
	}
	return found, nil
}

// otherContainer names the format of a disk image that is neither raw nor qcow2; "" = it is no such image.
func otherContainer(head []byte) string {
	if f, ok := recognize(head); ok && f.message == container {
		return strings.ToLower(f.name)
	}
	return ""
}

// checkCached refuses an image that came into the cache while its format was permitted.
func (f Formats) checkCached(img Image) error {
	if img.Packed && img.Unpacked != Raw {
		return f.Check(QCOW2)
	}
	return f.Check(gpt)
}
