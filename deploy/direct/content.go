// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"ferrite/deploy/image"
	"ferrite/deploy/instance"
	"ferrite/internal/diskimage"
	"ferrite/node"
)

// examineImage returns what a node's image holds, as far as the conductor can read that without a download.
func (r *runner) examineImage(ctx context.Context, n *node.Node) diskimage.Content {
	source, cached := r.cfg.cachedImage(n)
	if cached && r.cfg.Cache != nil {
		return r.cfg.Cache.Content(source)
	}
	if cached || !isWebURL(source.URL) {
		return diskimage.Content{}
	}
	switch head, _ := r.sources.head(ctx, source.URL); {
	case head == "": // a server that does not answer costs one wait
		return diskimage.Content{}
	case image.Compression([]byte(head)) != "" && r.cfg.Cache != nil: // it comes through the cache, whatever the node asks for
		return r.cfg.Cache.Content(source)
	}
	content, _ := shared(ctx, &r.sources.reads, "content "+source.URL, func(ctx context.Context) (diskimage.Content, error) {
		return image.Examine(ctx, &http.Client{Transport: r.sources.web, CheckRedirect: r.sources.hosts.CheckRedirect}, source.URL), nil
	})
	return content
}

// checkContent refuses an image that cannot boot or does not fit. steps are those of the deployment; nil = they are not known.
func (r *runner) checkContent(n *node.Node, content diskimage.Content, steps []node.StepSpec) error {
	if !content.Seen {
		return nil
	}
	m := instance.Machine{Node: n, Image: content, Steps: steps}
	if r.cfg.Disks != nil {
		m.Disks = r.cfg.Disks(n.UUID)
	}
	return checkImage(m)
}

func checkImage(m instance.Machine) error {
	if _, err := m.CheckImage(); err != nil {
		return fmt.Errorf("image_source: %.300s: %w", node.MaskURLs(str(m.InstanceInfo, node.ImageSource)), err)
	}
	return nil
}

// checkFetched is checkContent for an image that has come into the cache. Only now does a compressed one show what it holds.
func (r *runner) checkFetched(n *node.Node, img image.Image) error {
	var steps []node.StepSpec
	if flow := cmp.Or(n.Intent, n.Paused); flow != nil {
		steps = flow.Steps
	}
	return r.checkContent(n, r.cfg.Cache.ContentOf(img), steps)
}
