// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/node"
)

func (s *Server) removableSubject(n *node.Node) string { return "removable " + s.isoSubject(n) }

// RemovableURL is the signed URL from which a node's BMC reads the agent's parameters as a USB drive or floppy disk.
func (s *Server) RemovableURL(n *node.Node, bmcHost string) (string, error) {
	base, err := s.bmcBaseURL(n, bmcHost, s.bmcUsesTLS(n))
	return base + "/media/" + s.sign(s.removableSubject(n), isoLifetime) + "/removable/" + n.UUID + ".img", err
}

// serveRemovable shares one image among the nodes with equal parameters. It holds no token: the agent gets that at the lookup.
func (s *Server) serveRemovable(w http.ResponseWriter, r *http.Request) {
	n := s.signedNode(w, r, strings.TrimSuffix(r.PathValue("file"), ".img"), s.cdKeys, s.removableSubject)
	if n == nil {
		return
	}
	img, err := s.RemovableImage(r.Context(), n)
	s.serveToBMC(w, r, n, img, err)
}

// RemovableImage returns the drive with the parameters of a node's agent.
func (s *Server) RemovableImage(ctx context.Context, n *node.Node) (image.Image, error) {
	params, err := s.params(ctx, n, n.Inspects(), boot.Client{})
	if err != nil {
		return image.Image{}, err
	}
	params.Trust = nil // the agent reads no files from this drive
	return s.Cache.Build(ctx, image.Recipe{
		Name: fmt.Sprintf("agent parameters %x", sha256.Sum256(fmt.Appendf(nil, "%#v", params))), Overhead: boot.RemovableSize,
		Make: func(out, _ string, _ []string) error { return boot.BuildRemovable(out, params) },
	}, cacheWait)
}
