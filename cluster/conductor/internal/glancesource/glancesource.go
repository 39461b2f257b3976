// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package glancesource makes Glance a source of the checks before a flow: it asks who may use an image, and gives the flow its checksum.
package glancesource

import (
	"context"
	"errors"
	"maps"
	"slices"

	"ferrite/deploy/preflight"
	"ferrite/internal/openstack/glance"
	"ferrite/node"
)

// Source implements preflight.Source.
type Source struct{ Client *glance.Client }

// Names reports whether a value is the ID of an image.
func (Source) Names(value string) bool { return node.GlanceID(value) != "" }

// Admit asks Glance whether the caller may use an image, and adds what it says to the request.
func (s Source) Admit(ctx context.Context, who preflight.Caller, f node.File, request *node.SetProvision) error {
	id, storedForAgent := node.GlanceID(f.Value), request != nil && !slices.Contains(node.InstanceImageKeys, f.Key)
	img, err := s.Client.Admit(ctx, id, glance.Caller{Token: who.Token, Project: who.Project, Admin: who.Admin, Agent: storedForAgent})
	if err == nil && request != nil {
		err = img.Usable()
	}
	if errors.As(err, new(glance.Refusal)) {
		return preflight.Denial{Err: err}
	}
	if err != nil || request == nil {
		return err
	}
	images := map[string]node.Image{f.Key: {
		ID: id, Size: img.Size, Sum: img.Sum(), Partition: img.Partition(), MD5: img.MD5, HashAlgo: img.HashAlgo, HashValue: img.HashValue,
		DiskFormat: img.DiskFormat, ContainerFormat: img.ContainerFormat, Tags: img.Tags, Properties: img.Properties,
	}}
	maps.Copy(images, request.Images)
	request.Images = images
	return nil
}
