// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"path/filepath"
	"strings"

	"ferrite/node"
)

// Shares are the file shares on which conductors publish images for virtual media.
type Shares struct {
	NFSURL       string `setting:"nfs.base_url"`
	NFSPath      string `setting:"nfs.share_path"`
	CIFSURL      string `setting:"cifs.base_url"`
	CIFSPath     string `setting:"cifs.share_path"`
	CIFSUser     string `setting:"cifs.username"`
	CIFSPassword string `setting:"cifs.password"`
}

// of returns the share of a protocol; "" = it has no base_url.
func (s Shares) of(protocol string) (folder, url string) {
	switch protocol {
	case "NFS":
		folder, url = s.NFSPath, s.NFSURL
	case "CIFS":
		folder, url = s.CIFSPath, s.CIFSURL
	}
	if url == "" {
		return "", ""
	}
	return folder, strings.TrimRight(url, "/")
}

// validate asks for no scheme, because some BMCs want host:/folder or //host/share. The folder may be mounted later.
func (s Shares) validate() error {
	for _, section := range []string{"nfs", "cifs"} {
		switch folder, url := s.of(strings.ToUpper(section)); {
		case folder == "" && url == "": // not in use
		case !filepath.IsAbs(folder):
			return fmt.Errorf("%s.share_path is %q: wanted the absolute path at which the share is mounted", section, folder)
		case url == "" || isHTTP(url) || strings.Contains(url, "@"):
			return fmt.Errorf("%[1]s.base_url: wanted the share as BMCs name it, like %[1]s://files.example/ferrite, without a login", section)
		}
	}
	return nil
}

// login returns the parameters that let a BMC read a URL. Other servers than the share never get the password.
func (s Shares) login(url string) object {
	if _, base := s.of("CIFS"); base != "" && s.CIFSUser != "" && strings.HasPrefix(url, base+"/") {
		return object{"UserName": s.CIFSUser, "Password": s.CIFSPassword}
	}
	return nil
}

// Share returns the folder for a node's images and the URL at which its BMC reads it; "" = the BMC uses HTTP.
func (d driver) Share(n *node.Node) (folder, url string) {
	protocol, _ := transport(n) // CheckBoot reports an invalid one
	return d.cfg.Shares.of(protocol)
}

// hidePassword withholds the message of a BMC that was sent the share's password.
func (s Shares) hidePassword(err error, url string) error {
	return withoutPasswords(err, s.login(url), nil)
}
