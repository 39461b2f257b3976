// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/image"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// publishWait bounds the wait for a CD that was prepared on another conductor before a takeover.
const publishWait = 10 * time.Minute

// shareDrive is a Drive whose BMC may read images from an NFS or CIFS share.
type shareDrive interface {
	// Share returns the share's local folder and its URL for the BMC; "" = the node uses none.
	Share(n *node.Node) (folder, url string)
}

// share holds the images of one node on a file share.
type share struct {
	folder, url string
	prefix      string // of all files of the node
	stem        string // of the files of the current boot
}

// share returns nil if the node's BMC reads images by HTTP.
func (m mediaBoot) share(n *node.Node) *share {
	s := &share{prefix: "ferrite-" + n.UUID + "-"}
	if drive, ok := m.drive.(shareDrive); ok {
		s.folder, s.url = drive.Share(n)
	}
	if s.folder == "" {
		return nil
	}
	boot := fmt.Appendln(nil, cmp.Or(n.Paused, n.Intent, &node.Intent{}).ID, n.DriverInternalInfo["agent_secret_token"], redact.URLSecrets(m.cfg.ReadyISO(n)), n.BootsInstance())
	s.stem = fmt.Sprintf("%s%.8x", s.prefix, sha256.Sum256(boot))
	return s
}

// checkWritable finds a missing or read-only mount before the machine is switched off.
func (s *share) checkWritable() error {
	f, err := os.CreateTemp(s.folder, s.prefix+"partial")
	if err != nil {
		return fmt.Errorf("the share for virtual media is not writable: %w; mount it at share_path on each conductor", err)
	}
	return cmp.Or(f.Close(), os.Remove(f.Name()))
}

// put copies an image and returns its URL. It keeps a finished copy, because a step whose copy outlasts the permit is repeated.
func (s *share) put(extension string, open func() (io.ReadCloser, error)) (string, error) {
	path, url := filepath.Join(s.folder, s.stem+extension), s.url+"/"+s.stem+extension
	if _, err := os.Stat(path); err == nil {
		return url, nil
	}
	from, err := open()
	if err != nil {
		return "", err
	}
	defer from.Close()
	to, err := os.CreateTemp(s.folder, s.prefix+"partial")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.Remove(to.Name()) }()
	_ = to.Chmod(0o644) // BMCs read as another user; a CIFS mount may have fixed modes
	_, err = io.Copy(to, from)
	if err := cmp.Or(err, to.Sync(), to.Close()); err != nil {
		return "", err
	}
	return url, os.Rename(to.Name(), path)
}

// remove deletes the node's files. It needs a permit, so that a former owner leaves the CD of the new one alone (S10).
func (s *share) remove(ctx context.Context, p bmc.Permit, keepCurrent bool) error {
	files, err := os.ReadDir(s.folder)
	if err := cmp.Or(err, bmc.CheckPermit(ctx, p)); err != nil {
		return err
	}
	for _, f := range files {
		if !strings.HasPrefix(f.Name(), s.prefix) || keepCurrent && strings.HasPrefix(f.Name(), s.stem) {
			continue
		}
		if err := os.Remove(filepath.Join(s.folder, f.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func isHTTP(url string) bool {
	scheme, _, _ := strings.Cut(strings.ToLower(url), "://")
	return scheme == "http" || scheme == "https"
}

func openImage(img image.Image, err error) (io.ReadCloser, error) {
	if err != nil {
		return nil, err
	}
	return os.Open(img.Path)
}

func (m mediaBoot) openCD(ctx context.Context, n *node.Node, wait time.Duration) (io.ReadCloser, error) {
	if m.cfg.Server == nil {
		return nil, errors.New("conductors publish images on a share only with boot_listen: set it on each")
	}
	if iso := m.cfg.ReadyISO(n); isRemote(iso) {
		return openImage(m.cfg.Cache.File(ctx, iso, "", wait))
	}
	return m.cfg.Server.OpenISO(ctx, n, wait)
}

// prepareShare makes sure that the CD can be copied to the share.
func (m mediaBoot) prepareShare(ctx context.Context, n *node.Node, s *share, wait time.Duration) error {
	if err := s.checkWritable(); err != nil {
		return err
	}
	cd, err := m.openCD(ctx, n, wait)
	if err != nil {
		return err
	}
	return cd.Close()
}

// publish replaces the HTTP URLs of a CD and of the agent's parameters by those of copies on the node's share, if it has one.
func (m mediaBoot) publish(ctx context.Context, n *node.Node, cd, parameters string, p bmc.Permit) (cdURL, parametersURL string, err error) {
	s := m.share(n)
	if s == nil {
		return cd, parameters, nil
	}
	if err := m.eject(ctx, n, p); err != nil { // CIFS cannot delete a file that a BMC holds open
		return "", "", err
	}
	err = s.remove(ctx, p, true)
	if err == nil && isHTTP(cd) {
		cd, err = s.put(".iso", func() (io.ReadCloser, error) { return m.openCD(ctx, n, publishWait) })
	}
	if err == nil && parameters != "" {
		parameters, err = s.put(".img", func() (io.ReadCloser, error) { return openImage(m.cfg.Server.RemovableImage(ctx, n)) })
	}
	return cd, parameters, err
}
