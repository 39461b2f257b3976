// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"

	"ferrite/deploy/configdrive"
	"ferrite/deploy/image"
	"ferrite/deploy/instance"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// ValidateRamdisk says what is missing to boot an agent.
func (r *runner) ValidateRamdisk(n *node.Node) error {
	if r.cfg.agentISO(n, false) != "" || len(r.cfg.ByArch.Kernels) > 0 { // see checkChoice
		return nil
	}
	const where = "in driver_info or in the conductors' settings (see the ramdisk in docs/guides/FIRST-RACK.md)"
	switch kernel, ramdisk := r.cfg.AgentFiles(n, false); {
	case kernel == "" && ramdisk == "":
		return errors.New("no agent can be booted: deploy_kernel and deploy_ramdisk are missing, " + where)
	case kernel == "":
		return errors.New("no agent can be booted: deploy_kernel is missing, " + where)
	case ramdisk == "":
		return errors.New("no agent can be booted: deploy_ramdisk is missing, " + where)
	}
	return nil
}

// ValidateImage says what is wrong with the image that a node is to be installed from.
func (r *runner) ValidateImage(n *node.Node) error {
	if err := cmp.Or(r.validateSource(n), checkImageType(n), r.validateInstall(n)); err != nil {
		return err
	}
	if _, err := proxyInfo(n); err != nil {
		return err
	}
	if err := r.checkBootLoader(n); err != nil {
		return err
	}
	if instance.HasPartitionImage(n) {
		if _, err := readLayout(n); err != nil {
			return err
		}
	} else if err := checkWholeDisk(n); err != nil {
		return err
	}
	_, err := configdrive.Pack(withoutStoredDrive(n).InstanceInfo["configdrive"], configdrive.Node{UUID: n.UUID, Name: n.Name})
	return err
}

// validateRemoteSource checks the instance_info of an image that the agent downloads from its source.
func validateRemoteSource(i map[string]any) error {
	source := str(i, "image_source")
	if source == "" {
		return errors.New("instance_info has no image_source: wanted the URL of an image")
	}
	u, err := url.Parse(source)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return errors.New("image_source is no http or https URL: wanted one, oci://REGISTRY/NAME:TAG, or file:///PATH of a file on the conductors")
	}
	if _, sum := checksum(i); sum == "" {
		return errors.New("instance_info has no checksum of the image: wanted image_checksum, or image_os_hash_algo and image_os_hash_value")
	}
	return validateChecksum(i)
}

// imageArgs are the arguments of write_image (spec agent.md section 6).
func (c Config) imageArgs(n *node.Node, given map[string]any) (map[string]any, error) {
	i := n.InstanceInfo
	source := str(i, "image_source")
	algo, sum := checksum(i)
	info := map[string]any{
		"id": imageID(source, sum), "urls": []any{source}, "node_uuid": n.UUID,
		"disk_format": formatByName(source), "container_format": cmp.Or(str(i, "image_container_format"), "bare"), "stream_raw_images": true,
	}
	if format := str(i, "image_disk_format"); format != "" {
		info["disk_format"] = format
	} else if image.Formats(c.Formats).Check(image.Raw) != nil { // the agent must examine it
		info["disk_format"] = nil
	}
	if algo == "" && image.Algorithm(sum) == "md5" { // agents accept an MD5 only by name
		algo = "md5"
	}
	if algo != "" {
		info["os_hash_algo"], info["os_hash_value"] = algo, sum
	} else {
		info["checksum"] = sum
	}
	proxies, err := proxyInfo(n)
	if err != nil {
		return nil, err
	}
	maps.Copy(info, proxies)
	if instance.HasPartitionImage(n) {
		l, err := readLayout(n)
		if err != nil {
			return nil, err
		}
		maps.Copy(info, l.imageInfo(n, n.DeployBootMode(c.DefaultBootMode)))
	}
	args := map[string]any{"image_info": info, "configdrive": nil}
	drive, err := configdrive.Pack(i["configdrive"], configdrive.Node{UUID: n.UUID, Name: n.Name})
	if err != nil {
		return nil, err
	}
	if drive != "" {
		args["configdrive"] = drive
	}
	maps.Copy(args, given)
	return args, nil
}

// formatByName is the disk_format of an image that the conductor cannot read, and whose node names none.
// An agent writes a "raw" image unseen, and examines one without a format.
func formatByName(source string) any {
	if path, _, _ := strings.Cut(source, "?"); strings.HasSuffix(path, ".raw") {
		return "raw"
	}
	return nil
}

// imageID names an image by its checksum. An agent skips an id that it has written, and many images share a file name. It also uses
// the id as a file name, so the URL of a checksum file is hashed, without secrets (L3).
func imageID(source, sum string) string {
	if !strings.Contains(sum, "/") {
		return sum
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(redact.URLSecrets(source+" "+sum))))
}

func str(m map[string]any, key string) string { s, _ := m[key].(string); return s }
