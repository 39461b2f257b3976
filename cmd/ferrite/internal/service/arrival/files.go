// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package arrival

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/cluster/join"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

const (
	folder     = "ironic" // of Ironic's files, in a host's folder
	dropInName = "ironic.conf.d/zz-ferrite.conf"
	policyDirs = "oslo_policy.policy_dirs"
)

// copySettings copies Ironic's settings and policy, and adds the drop-in. One that the site has already is continued.
func (h *host) copySettings() error {
	paths, err := h.settings.PolicyFiles()
	if err != nil {
		return err
	}
	for _, f := range h.files {
		paths = append(paths, f.Name)
	}
	for _, path := range paths {
		if err := h.copyFile(path); err != nil {
			return err
		}
	}

	text := config.DropIn(slices.Concat(h.settings.Gaps(), h.settings.IronicDefaults()))
	h.files = append(h.files, config.File{Name: filepath.Join(h.source, dropInName), Text: []byte(text), INI: true})

	name := filepath.Join(folder, dropInName)
	h.site.Files[name] = fmt.Appendf(nil, "# This host's addresses are in ferrite.yaml, which overrides those below.\n%s\n%s", h.site.Files[name], text)
	return nil
}

// copyNamedFiles copies the users, certificates and rules that lie in the source folder. Other paths are left to the host.
func (h *host) copyNamedFiles() error {
	keys := append(join.FileSettings(), "api_tls_cert", "api_tls_key", "boot_tls_cert", "boot_tls_key", "redfish.verify_ca", policyDirs)
	standsFor := map[string]string{}

	for _, key := range keys {
		paths := h.settings.Strings(key)
		if key != policyDirs {
			paths = []string{h.settings.String(key)}
		}
		if h.local[key] != "" || !slices.ContainsFunc(paths, filepath.IsAbs) {
			continue
		}

		var local []string
		for _, path := range paths {
			here, there, err := h.copyNamed(key, path)
			if err != nil {
				return fmt.Errorf("%s: %w", key, err)
			}
			if other := standsFor[here]; other != "" && other != path {
				return fmt.Errorf("%s may be %s or %s: copy each with its whole path below %s", here, other, path, h.source)
			}

			standsFor[here] = path
			local = append(local, here)
			h.site.Paths[key] = append(h.site.Paths[key], there)
		}
		h.local[key] = strings.Join(local, ",")
	}
	return nil
}

// copyNamed looks for the longest end of a path in the source folder, which may be a copy of /etc/ironic.
// It returns where the file is on this computer, and where it is for the host.
func (h *host) copyNamed(key, path string) (here, there string, err error) {
	parts := strings.Split(strings.TrimPrefix(filepath.Clean(path), "/"), "/")
	for i := range parts {
		end := filepath.Join(parts[i:]...)
		here = filepath.Join(h.source, end)
		there = filepath.Join(folder, end)

		info, missing := os.Stat(here)
		switch {
		case missing != nil:
		case key == policyDirs: // copySettings takes its files
			return here, there, nil
		case !info.IsDir():
			return here, there, h.copyFile(here)
		}
	}

	addOnce(&h.report.Needs, path+" ("+key+")")
	return path, path, nil
}

func (h *host) copyFile(path string) error {
	name, err := filepath.Rel(h.source, path)
	if err != nil || !filepath.IsLocal(name) {
		return fmt.Errorf("the hosts would lack %s: copy it into the folder of your ironic.conf", path)
	}

	h.site.Files[filepath.Join(folder, name)], err = textfile.Read(path)
	return err
}

// listBootFiles reports the kernels, ramdisks and boot loaders that a conductor reads from its own disk.
func (h *host) listBootFiles() {
	for _, key := range []string{"deploy_kernel", "deploy_ramdisk", "rescue_kernel", "rescue_ramdisk", "bootloader"} {
		for _, source := range append([]string{h.settings.String(key)}, h.settings.Strings(key+"_by_arch")...) {
			if _, path, isFile := strings.Cut(source, "file://"); isFile {
				addOnce(&h.report.Needs, path+" ("+key+")")
			}
		}
	}
}
