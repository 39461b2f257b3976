// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path"
	"time"

	"ferrite/deploy/image"
	"ferrite/node"
)

const firmwareWait = 30 * time.Second // for a download, until the rules decide whether it is still wanted

func firmwareID(source, checksum string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(source+"\n"+checksum)))
}

func firmwareSubject(uuid, id string) string { return "firmware " + uuid + " " + id }

// FetchFirmware waits a while for a firmware image and reports whether it is cached and verified. It needs no listener.
func (s *Server) FetchFirmware(ctx context.Context, source, checksum string) (bool, error) {
	_, err := s.Cache.File(ctx, source, checksum, firmwareWait)
	if errors.Is(err, image.ErrPending) {
		return false, nil
	}
	return err == nil, err
}

// FirmwareURL is the signed URL from which a node's BMC reads a firmware image. It keeps the file's name, by which BMCs tell the format.
func (s *Server) FirmwareURL(n *node.Node, bmcHost, source, checksum string) (string, error) {
	if s.Listen == "" {
		return "", errors.New("firmware source local needs conductors that serve the image: set boot_listen on each, or use source http")
	}
	u, err := url.Parse(source)
	if err != nil {
		return "", errors.New("the URL is malformed")
	}
	_, name := path.Split(path.Clean("/" + u.Path))
	id := firmwareID(source, checksum)
	base, err := s.bmcBaseURL(n, bmcHost, s.bmcUsesTLS(n))
	return base + path.Join("/firmware", s.sign(firmwareSubject(n.UUID, id), urlLifetime), n.UUID, id, url.PathEscape(cmp.Or(name, "image"))), err
}

// serveFirmware takes the image's source from the node's remaining steps, so any conductor can answer, and only during the update.
func (s *Server) serveFirmware(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	n := s.signedNode(w, r, r.PathValue("node"), func(n *node.Node) string { return firmwareSubject(n.UUID, id) })
	if n == nil {
		return
	}
	for _, step := range cmp.Or(n.Paused, n.Intent, &node.Intent{}).Steps {
		if source, checksum := text(step.Args, "url"), text(step.Args, "checksum"); firmwareID(source, checksum) == id {
			img, err := s.Cache.CachedFile(r.Context(), source, checksum, cacheWait)
			s.serveToBMC(w, r, n, img, err)
			return
		}
	}
	http.Error(w, "node "+n.UUID+" is not being updated with this image", http.StatusNotFound)
}

// serveToBMC answers outside the queue of disk images, because a BMC times out quickly.
func (s *Server) serveToBMC(w http.ResponseWriter, r *http.Request, n *node.Node, img image.Image, err error) {
	var f *os.File
	if err == nil {
		f, err = os.Open(img.Path)
	}
	if err != nil {
		s.Logger.Warn("a BMC cannot get a file", "node", n.UUID, "file", r.PathValue("file"), "error", err)
		unavailable(w, err)
		return
	}
	defer f.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, r, "", time.Time{}, f)
}
