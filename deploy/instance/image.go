// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"ferrite/deploy/image/imagename"
	"ferrite/internal/diskimage"
	"ferrite/internal/errcode"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Image is a disk image. One in the site's catalog has a name.
type Image struct {
	Name     string `json:"name"`
	URL      string `json:"url"`
	Checksum string `json:"checksum"` // hexadecimal; without a name it may be the URL of a file of sums
	Format   string `json:"format"`   // "raw" or "qcow2"; "" = the conductors find it
	User     string `json:"user"`     // the account that gets the SSH keys; "" = not known
}

const maxURL = 2048

var userName = regexp.MustCompile(`^\w[\w.-]{0,31}$`) // it is shown in a command that users paste into a shell

// IsImageName reports whether a text can be the name of an image. No URL can.
func IsImageName(text string) bool { return imagename.Check(text) == nil }

// UnknownImage is the error for a name that the catalog does not have.
func UnknownImage(name string) error {
	advice := cmp.Or(RefuseGlance(name), errors.New(`see "ferrite image list"`))
	return errcode.Mark(errcode.UnknownImage, fmt.Errorf("no image is named %.80q: %w", name, advice))
}

// RefuseGlance returns the error for an image in Glance, which only Ironic's requests can deploy; nil = the source is no such image.
func RefuseGlance(source string) error {
	id := node.GlanceID(source)
	if id == "" {
		return nil
	}
	return fmt.Errorf(`an image in Glance cannot be given here: deploy it with "ferrite node set NODE instance_info.image_source=%s" `+
		`and "ferrite node provision deploy NODE"`, id)
}

// CheckNamed refuses an image that the catalog cannot take.
func (i Image) CheckNamed() error {
	if i.Checksum != "" && !strings.HasPrefix(i.algorithm(), "sha") {
		return errors.New("the checksum is invalid: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits")
	}
	return cmp.Or(i.CheckPublic(), i.check())
}

// CheckPublic refuses a name, URL or user that cannot be shown to all users.
func (i Image) CheckPublic() error {
	switch {
	case !IsImageName(i.Name):
		return imagename.Check(i.Name)
	case len(i.URL) > maxURL:
		return fmt.Errorf("the URL has %d bytes: wanted at most %d", len(i.URL), maxURL)
	case redact.HasURLSecret(i.URL):
		return errors.New("the URL has a login or signature, and all users can read named images: set deploy.image_server_user, or deploy from the URL")
	case i.User != "" && !userName.MatchString(i.User):
		return fmt.Errorf("the user is %.40q: wanted the name of an account, like debian", i.User)
	}
	return nil
}

func (i Image) check() error {
	switch {
	case !isWeb(i.URL) && !strings.HasPrefix(i.URL, "file:///") && !strings.HasPrefix(i.URL, "oci://"):
		return cmp.Or(RefuseGlance(i.URL), errors.New("the image's URL is invalid: wanted http://, https://, oci:// or file:///"))
	case i.Checksum == "" && isWeb(i.URL):
		return errors.New("the checksum is missing: wanted the image's SHA-256 or SHA-512")
	case i.Checksum != "" && i.algorithm() == "" && !isWeb(i.Checksum) && !strings.HasPrefix(i.Checksum, "file:///"):
		return errors.New("the checksum is invalid: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits, or the URL of a file of sums")
	case !slices.Contains([]string{"", "raw", "qcow2"}, i.Format):
		return fmt.Errorf("the format is %.40q: wanted raw, qcow2 or none", i.Format)
	}
	return nil
}

func isWeb(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}

// algorithm follows from the length of the checksum; "" = there is none, or a URL.
func (i Image) algorithm() string {
	if _, err := hex.DecodeString(i.Checksum); err != nil {
		return ""
	}
	return map[int]string{32: "md5", 64: "sha256", 128: "sha512"}[len(i.Checksum)]
}

// info returns the image's keys of instance_info. An empty one must be removed: left from another instance, it would override this image.
func (i Image) info() map[string]string {
	info := map[string]string{
		"image_source": i.URL, "image_disk_format": i.Format, "image_name": i.Name, "image_user": i.User,
		"image_os_hash_algo": i.algorithm(), "image_os_hash_value": "", "image_checksum": i.Checksum, "ironic_ramdisk_deploy": "",
	}
	if i.algorithm() != "" {
		info["image_os_hash_value"], info["image_checksum"] = strings.ToLower(i.Checksum), ""
	}
	return info
}

// On returns a copy of a node that names this image.
func (i Image) On(n *node.Node) *node.Node {
	n = n.Clone()
	for key, value := range i.info() {
		if n.InstanceInfo = node.Without(n.InstanceInfo, key); value != "" {
			n.InstanceInfo = node.With(n.InstanceInfo, key, value)
		}
	}
	return n
}

// observed returns the image with the format that has been seen. One that is only declared may be a guess: release 0.3.0 has stored raw
// for each image that its command could not read. An agent writes a raw image unseen, so the user is warned if nobody has seen it.
func (i Image) observed(content diskimage.Content) (_ Image, warnings []string) {
	path, _, _ := strings.Cut(i.URL, "?")
	unseen := !content.Seen && isWeb(i.URL) && !strings.HasSuffix(path, ".raw")
	switch {
	case content.Seen && (i.Format != "" || isWeb(i.URL)): // a file or a tag may hold another format at the next rebuild
		i.Format = content.Format
	case unseen && i.Format == "raw":
		warnings = append(warnings, "the image could not be read, and is written unseen because its format is given as raw: if it is qcow2, give --format qcow2 with its URL")
	case unseen && i.Format == "":
		warnings = append(warnings, "the image could not be read, so the agent must find its format, which fails for a raw image: if it is one, give --format raw with its URL")
	}
	return i, warnings
}

// isIn reports whether an instance_info names this image.
func (i Image) isIn(instance map[string]any) bool {
	sum, _ := instance["image_os_hash_value"].(string)
	return instance["image_source"] == i.URL && (strings.EqualFold(sum, i.Checksum) || instance["image_checksum"] == i.Checksum)
}

// OtherChecksum returns the checksum of an instance_info that has this image's URL with another checksum of the same kind; otherwise "".
func (i Image) OtherChecksum(instance map[string]any) string {
	sum := cmp.Or(node.Text(instance["image_os_hash_value"]), node.Text(instance["image_checksum"]))
	sameKind := i.algorithm() != "" && Image{Checksum: sum}.algorithm() == i.algorithm()
	if instance["image_source"] != i.URL || !sameKind || strings.EqualFold(sum, i.Checksum) {
		return ""
	}
	return strings.ToLower(sum)
}
