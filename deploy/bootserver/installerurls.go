// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"net"
	"net/http"
	"strings"
	"time"

	"ferrite/deploy/boot"
	"ferrite/deploy/instance/answerfile"
	"ferrite/node"
)

// The last segments of an installation's URLs. Those for BMCs have the extensions by which these choose a device.
const (
	installerKernel  = "kernel"
	installerInitrd  = "initrd"
	installerCD      = "installer.iso"
	installerDrive   = "answers.img"
	installerAnswers = "answers"
	installerStarted = "started"
	installerDone    = "done"
	installerFailed  = "failed"
)

// neverExpires is the time in the signatures of an installation. The node's record ends its URLs, and all conductors must make the same.
var neverExpires = time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)

// installation is a node with the record of its installer.
type installation struct {
	node.Installation
	n *node.Node
}

func installationOf(n *node.Node) installation {
	in, _ := n.Installation()
	return installation{in, n}
}

// url gives access to one thing: the URL of the CD, which a BMC shows to its users, reveals no other.
func (in installation) url(base, what string) string {
	return base + "/install/" + boot.Sign([]byte(in.Secret), what, neverExpires) + "/" + in.n.UUID + "/" + what
}

func (in installation) signed(what, signature string) bool {
	return in.Secret != "" && boot.Check([][]byte{[]byte(in.Secret)}, what, signature, time.Now()) == nil
}

// fill puts the installation's URLs into an answer file or into kernel arguments.
func (in installation) fill(base string, text []byte) []byte {
	return answerfile.Fill(text, map[answerfile.Name]string{
		answerfile.AnswerURL: in.url(base, installerAnswers), answerfile.StartedURL: in.url(base, installerStarted),
		answerfile.DoneURL: in.url(base, installerDone), answerfile.FailedURL: in.url(base, installerFailed),
	})
}

func (in installation) params(base string) boot.Params {
	return boot.Params{Instance: true, Append: string(in.fill(base, []byte(in.Arguments)))}
}

// installerBase is where an installer finds the boot server: at boot_url, or else where a client has reached it. It is not the TLS
// listener, because a stock installer does not know the site's authority.
func (s *Server) installerBase(reachedAt, client string) (string, error) {
	if s.URL == "" && strings.HasPrefix(reachedAt, "http://") {
		return reachedAt, nil
	}
	return s.baseURL(client)
}

// origin returns the URL at which a request has reached the server, and the address of its client.
func origin(r *http.Request) (reachedAt, client string) {
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	if r.TLS != nil {
		return "https://" + r.Host, cmp.Or(host, r.RemoteAddr)
	}
	return "http://" + r.Host, cmp.Or(host, r.RemoteAddr)
}

// InstallerMedia returns the URLs from which a node's BMC reads its installer's CD, and the drive with the answer file; "" = it has none.
func (s *Server) InstallerMedia(n *node.Node, bmcHost string) (cd, drive string, err error) {
	in := installationOf(n)
	base, err := s.bmcBaseURL(n, bmcHost, s.isoUsesTLS(n))
	if in.AnswerName != "" {
		drive = in.url(base, installerDrive)
	}
	return in.url(base, installerCD), drive, err
}

// CheckInstaller reports kernel arguments that the node's boot loader could not be given.
func (s *Server) CheckInstaller(n *node.Node, cd bool) error {
	params := installationOf(n).params(cmp.Or(s.URL, "http://"+s.Addr.String()))
	if cd {
		_, err := boot.GRUB(params)
		return err
	}
	return params.Validate()
}
