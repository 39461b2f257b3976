// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/node"
)

// admitted returns the cache's name for a file that a node boots. Every such file passes here, because the cache reads Glance with the
// conductors' account: an image must be one of the settings, or one that a provision request has checked for this node.
func (s *Server) admitted(n *node.Node, source string) (string, error) {
	switch id := node.GlanceID(source); {
	case id == "" && strings.HasPrefix(source, image.GlanceURL("")):
		return "", errors.New("the URL names no image in Glance: wanted glance://UUID")
	case id == "":
		return source, nil
	case n.MayBoot(id), s.isBootloader(id), s.DefaultImage != nil && s.DefaultImage(id):
		return image.GlanceURL(id), nil
	default:
		return "", fmt.Errorf("no provision request has checked the access to image %s for this node: repeat the last one", id)
	}
}

// allAdmitted is admitted for the inputs of a CD.
func (s *Server) allAdmitted(n *node.Node, sources ...string) (_ []string, err error) {
	names := make([]string, len(sources))
	for i, source := range sources {
		if names[i], err = s.admitted(n, source); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// openFromGlance returns a kernel or a ramdisk. The machine cannot show why it lacks one, so the failure is reported to the node's owner.
func (s *Server) openFromGlance(ctx context.Context, n *node.Node, value string) (f boot.File, err error) {
	source, err := s.admitted(n, value)
	if err == nil {
		f, err = s.openCached(ctx, source, bootWait)
	}
	if !image.Unavailable(err) {
		if err != nil {
			s.noteFailure(n, s.Cache.Trouble(source))
		}
		return f, err
	}
	s.noteFailure(n, err.Error())
	s.Logger.Warn("a machine cannot get what it boots", "node", n.UUID, "error", err)
	return f, errNoBootFile
}
