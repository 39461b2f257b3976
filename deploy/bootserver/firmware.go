// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path"
	"slices"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

const (
	firmwareWait   = 30 * time.Second // for a download, until the rules decide whether it is still wanted
	firmwareReload = 10 * time.Minute // for an image that is about to be uploaded, and is not in this cache
)

// firmwareIDs returns the names by which a BMC may ask for an image, beginning with the one for new URLs. The last is a plain digest, which
// a BMC may still have from 0.3.0. A source with a secret gets a keyed one, because BMCs log their URLs (L3).
func (s *Server) firmwareIDs(source, checksum string) (ids []string) {
	text := []byte(source + "\n" + checksum)
	if redact.HasURLSecret(source) {
		for _, key := range s.signingKeys() {
			mac := hmac.New(sha256.New, key)
			mac.Write([]byte("firmware id "))
			mac.Write(text)
			ids = append(ids, fmt.Sprintf("%.16x", mac.Sum(nil)))
		}
	}
	return append(ids, fmt.Sprintf("%.16x", sha256.Sum256(text)))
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

// OpenFirmware opens the verified copy of a firmware image. A conductor that has taken an update over may have to download it first.
// An open file outlasts its eviction.
func (s *Server) OpenFirmware(ctx context.Context, source, checksum string) (*os.File, error) {
	img, err := s.Cache.CachedFile(ctx, source, checksum, firmwareReload)
	if err != nil {
		return nil, err
	}
	return os.Open(img.Path)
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
	id := s.firmwareIDs(source, checksum)[0]
	base, err := s.bmcBaseURL(n, bmcHost, s.bmcUsesTLS(n))
	return base + path.Join("/firmware", s.sign(firmwareSubject(n.UUID, id), urlLifetime), n.UUID, id, url.PathEscape(cmp.Or(name, "image"))), err
}

// serveFirmware takes the image's source from the node's remaining steps, so any conductor can answer, and only during the update.
func (s *Server) serveFirmware(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	n := s.signedNode(w, r, r.PathValue("node"), s.operationKeys, func(n *node.Node) string { return firmwareSubject(n.UUID, id) })
	if n == nil {
		return
	}
	for _, step := range cmp.Or(n.Paused, n.Intent, &node.Intent{}).Steps {
		if source, checksum := text(step.Args, "url"), text(step.Args, "checksum"); slices.Contains(s.firmwareIDs(source, checksum), id) {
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
