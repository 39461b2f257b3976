// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/deploy/imageserver/registry"
	"ferrite/node"
	"ferrite/openstack"
	"ferrite/openstack/glance"
	"ferrite/persistence"
	"ferrite/policy"
)

// glanceWait bounds the calls to Glance of one request, and all checks of a validate.
const glanceWait = 20 * time.Second

// admitImage asks Glance whether the caller may use an image. stored says that the caller uses a value that the node already has.
func (r *request) admitImage(ctx context.Context, key, id string, stored bool) (glance.Image, error) {
	r.leave()
	who := glance.Caller{Token: r.token, Admin: r.who.Role == policy.Admin || r.admin, Agent: stored && !slices.Contains(node.InstanceImageKeys, key)}
	if !r.who.System {
		who.Project = r.who.Project
	}
	return r.s.cfg.Glance.Admit(ctx, id, who)
}

// checkImages asks Glance about the images that a provision request needs, and returns the usable ones and the refusals by the keys that
// name them. The error says that Glance could not be asked.
func (r *request) checkImages(n *node.Node, m node.SetProvision, deadline time.Time) (images map[string]node.Image, refused map[string]error, _ error) {
	if r.s.cfg.Glance == nil {
		return nil, nil, nil
	}
	ctx, _ := r.job.decorate(node.Meta{})
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	images, refused = map[string]node.Image{}, map[string]error{}
	for key, id := range r.s.cfg.GlanceImages(n, m) {
		img, err := r.admitImage(ctx, key, id, true)
		if err == nil {
			err = img.Usable()
		}
		switch {
		case errors.As(err, new(glance.Refusal)):
			refused[key] = err
		case err != nil:
			return nil, nil, glanceUnavailable(err)
		default:
			images[key] = node.Image{
				ID: id, Size: img.Size, Sum: img.Sum(), Partition: img.Partition(), MD5: img.MD5, HashAlgo: img.HashAlgo, HashValue: img.HashValue,
				DiskFormat: img.DiskFormat, ContainerFormat: img.ContainerFormat, Tags: img.Tags, Properties: img.Properties,
			}
		}
	}
	return images, refused, nil
}

func glanceUnavailable(err error) error {
	return refuse(node.Unavailable, "The node's images could not be checked, and nothing was done: %s. Try again later.", strings.TrimSuffix(err.Error(), "."))
}

// withImages returns a provision request with the Glance images that it needs and its resolved image, which the node's owner commits with the flow.
func (r *request) withImages(n *node.Node, m node.SetProvision) (_ node.SetProvision, err error) {
	var refused map[string]error
	if m.Images, refused, err = r.checkImages(n, m, time.Now().Add(glanceWait)); len(refused) > 0 {
		key := slices.Min(slices.Collect(maps.Keys(refused)))
		err = invalid("Failed to validate deploy or power info for node %s. Error: %s: %s", n.UUID, key, refused[key])
	}
	if err == nil && m.Deploys() {
		if m.Resolved, err = r.resolveImage(n, time.Now().Add(glanceWait)); err != nil {
			err = invalid("Failed to validate deploy or power info for node %s. Error: %s", n.UUID, err)
		}
	}
	return m, err
}

// resolveImage looks at the image of a deployment. A registry thereby checks the pull secret, also for an image that is cached (A6).
func (r *request) resolveImage(n *node.Node, deadline time.Time) (*node.ResolvedImage, error) {
	if r.s.cfg.ResolveImage == nil || n.InstanceInfo[node.ImageSource] == nil {
		return nil, nil
	}
	r.leave()
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	return r.s.cfg.ResolveImage(ctx, n)
}

// validity is the answer of GET validate: the drivers' own, with what Glance says about the images of a deployment and a rescue, and
// what other servers say about the files of a deployment.
func (r *request) validity(n *node.Node) (map[string]node.Validity, error) {
	deploy, deadline := node.SetProvision{Verb: "active"}, time.Now().Add(glanceWait)
	barred := r.guardProvisionURLs(n, deploy, false)
	images, refused, err := r.checkImages(n, deploy, deadline)
	if err != nil {
		return nil, err
	}
	unresolved := barred
	if deploy.Images = images; barred == nil {
		deploy.Resolved, unresolved = r.resolveImage(n, deadline)
	}
	n = deploy.Asked(n)
	found := r.s.cfg.Hardware.Validate(n)
	if source, _ := n.InstanceInfo[node.ImageSource].(string); unresolved != nil && registry.Names(source) {
		found["deploy"] = node.Validity{Reason: unresolved.Error()}
	}
	if _, ok := images[node.ImageSource]; ok && found["deploy"].OK && (n.InstanceInfo[downloadSource] == "swift" || n.DriverInfo[downloadSource] == "swift") {
		found["deploy"] = node.Validity{OK: true, Reason: "Warning: " + downloadSource + " swift is treated as local: the conductors download the image and serve it."}
	}
	for _, key := range slices.Sorted(maps.Keys(refused)) {
		kind := "boot"
		if slices.Contains(node.InstanceImageKeys, key) {
			kind = "deploy"
		}
		found[kind] = node.Validity{Reason: key + ": " + refused[key].Error()}
	}
	if r.s.cfg.Glance != nil && found["rescue"].OK && slices.ContainsFunc(node.AgentImageKeys, func(key string) bool {
		return strings.HasPrefix(key, "rescue_") && n.DriverInfo[key] != nil
	}) {
		if _, refused, err = r.checkImages(n, node.SetProvision{Verb: "rescue"}, deadline); err != nil {
			return nil, err
		}
		for _, key := range slices.Sorted(maps.Keys(refused)) {
			found["rescue"] = node.Validity{Reason: key + ": " + refused[key].Error()}
		}
	}
	if found["deploy"].OK && barred != nil { // nothing is fetched for this caller
		found["deploy"] = node.Validity{Reason: barred.Error()}
	}
	if found["deploy"].OK && found["boot"].OK {
		err = r.validateFiles(n, found, deadline)
	}
	return found, err
}

// validateFiles adds the result of the checks that a deployment makes at other servers. What is not known by the deadline is a warning.
func (r *request) validateFiles(n *node.Node, found map[string]node.Validity, deadline time.Time) error {
	r.leave()
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	hardware, answer := r.s.cfg.Hardware, make(chan error, 1)
	go func() { answer <- hardware.Missing(ctx, n, "active") }() // the cache's checks have deadlines of their own
	var err error
	select {
	case err = <-answer:
	case <-ctx.Done():
	}
	if _, ok := errors.AsType[*openstack.Error](err); ok {
		return glanceUnavailable(err)
	}
	if errors.Is(err, persistence.ErrDamaged) {
		return persistence.ErrDamaged
	}
	switch drive, _ := errors.AsType[node.DriveError](err); {
	case drive.Busy || ctx.Err() != nil:
		found["deploy"] = node.Validity{OK: true, Reason: "Warning: the files of a deployment could not be checked within " + glanceWait.String() + ": try again."}
	case err != nil:
		found["deploy"] = node.Validity{Reason: err.Error()}
	}
	return nil
}

const downloadSource = "image_download_source"

// guardImages refuses a Glance image that a project writes into a node and may not use (A6). The check of the provision request is not
// enough, because that request may be an admin's or Nova's.
func (r *request) guardImages(keys []string, old, next map[string]any) error {
	if r.who.System || r.s.cfg.Glance == nil {
		return nil
	}
	for _, key := range keys {
		text, _ := next[key].(string)
		id := node.GlanceID(text)
		if before, _ := old[key].(string); id == "" || before == text {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), glanceWait)
		_, err := r.admitImage(ctx, key, id, false)
		cancel()
		if errors.As(err, new(glance.Refusal)) {
			return invalid("Invalid %s: %s", key, err)
		}
		if err != nil {
			return glanceUnavailable(err)
		}
	}
	return nil
}
