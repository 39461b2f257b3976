// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package glance

import (
	"context"
	"net/http"
	"slices"

	"ferrite/internal/openstack"
)

// Caller is who wants to use an image.
type Caller struct {
	Token   string // "" = there is none, as in a bulk job
	Project string // "" = the caller's roles apply to the whole system
	Admin   bool   // has the role admin there

	// Agent says that the image is a stored setting of the node's agent. Operators keep such images in the conductors' project.
	Agent bool
}

// Admit describes an image if the caller may use it, whatever its status. As in Ironic, an image that is neither public nor a community
// image must be visible to the caller, and must also belong to the conductors' project or be shared with it, unless a setting admits more.
func (c *Client) Admit(ctx context.Context, id string, who Caller) (Image, error) {
	img, err := c.Show(ctx, id)
	exempt := who.Admin && c.cfg.AdminUsesAll
	if err != nil || img.Visibility == "public" || img.Visibility == "community" || exempt && who.Project == "" {
		return img, err
	}
	own, err := c.service.Session(ctx)
	if err != nil {
		return Image{}, err
	}
	var members []string
	if img.Visibility == "shared" {
		if members, err = c.members(ctx, id); err != nil {
			return Image{}, err
		}
	}
	has := func(project string) bool {
		return project != "" && (img.Owner == project || slices.Contains(members, project))
	}
	ours, sees := has(own.ProjectID), has(who.Project)
	switch {
	case ours && (who.Agent || who.Project == ""):
		return img, nil
	case who.Token != "" && c.cfg.Account.Auth != openstack.None: // Glance's policy decides
		if sees, err = c.shows(ctx, id, who.Token); err != nil {
			return Image{}, err
		}
	}
	switch {
	case !sees:
		return Image{}, notFound(id)
	case ours, exempt, c.cfg.TokenAdmits:
		return img, nil
	}
	return Image{}, notFound(id) + " The conductors may not use it for you: make it a community image, share it with their project, " +
		"or ask an operator to set allow_image_access_via_auth_token."
}

// members lists the projects that an image is shared with. Glance shows it to them whether or not they have accepted it.
func (c *Client) members(ctx context.Context, id string) (projects []string, err error) {
	var answer struct {
		Members []struct {
			ID string `json:"member_id"`
		}
	}
	err = c.get(ctx, "images/"+id+"/members", "", &answer)
	for _, m := range answer.Members {
		projects = append(projects, m.ID)
	}
	if hidden(err) {
		return nil, nil
	}
	return projects, err
}

// shows reports whether Glance shows an image to the holder of a token.
func (c *Client) shows(ctx context.Context, id, token string) (bool, error) {
	err := c.get(ctx, "images/"+id, token, nil)
	if hidden(err) {
		return false, nil
	}
	return err == nil, err
}

func hidden(err error) bool {
	return openstack.Status(err) == http.StatusNotFound || openstack.Status(err) == http.StatusForbidden
}
