// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"ferrite/deploy/image"
	"ferrite/node"
)

func imageSubject(uuid, sum string) string { return "image " + uuid + " " + sum }

// ImageURL is the signed URL from which a node's agent downloads a cached image.
func (s *Server) ImageURL(n *node.Node, img image.Image) (string, error) {
	agent, err := url.Parse(text(n.DriverInternalInfo, "agent_url"))
	if err != nil {
		return "", err
	}
	base, err := s.urlFor(agent.Hostname(), s.TLS.Gives(ClientAgent))
	if err != nil {
		return "", err
	}
	return base + "/images/" + img.SHA256 + "/" + s.sign(imageSubject(n.UUID, img.SHA256), urlLifetime) + "/" + n.UUID + ".raw", nil
}

// serveImage takes the image's source from the record, so a conductor with an empty cache can stand in for one that has died.
func (s *Server) serveImage(w http.ResponseWriter, r *http.Request) {
	uuid, sum := strings.TrimSuffix(r.PathValue("file"), ".raw"), r.PathValue("sum")
	n := s.signedNode(w, r, uuid, s.operationKeys, func(*node.Node) string { return imageSubject(uuid, sum) })
	if n == nil {
		return
	}
	source, ok := s.DiskImage(n)
	if !ok {
		http.Error(w, "node "+uuid+" is not being deployed from the image cache", http.StatusNotFound)
		return
	}
	switch img, err := s.Cache.Get(r.Context(), source, cacheWait); {
	case err != nil:
		if !errors.Is(err, image.ErrPending) && r.Context().Err() == nil {
			s.Logger.Warn("a machine cannot get its image", "node", uuid, "error", err)
		}
		unavailable(w, err)
	case img.SHA256 != sum:
		http.Error(w, "the image of node "+uuid+" has changed, or differs between conductors: its SHA-256 here is "+img.SHA256, http.StatusConflict)
	default:
		s.Logger.Info("a machine fetches its image", "node", uuid, "source", img.Source, "from", r.RemoteAddr)
		s.Cache.Serve(w, r, img)
	}
}

// ImagesInUse lists the images of all running deployments, which the cache must keep.
func (s *Server) ImagesInUse() (sources []image.Source) {
	if store, err := s.Store(); err == nil {
		store.Nodes(nil, func(n *node.Node) bool {
			if source, ok := s.DiskImage(n); ok {
				sources = append(sources, source)
			}
			return true
		})
	}
	return sources
}
