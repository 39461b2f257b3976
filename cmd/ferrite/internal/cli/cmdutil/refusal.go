// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"ferrite/client"
)

// LookTimeout bounds the reads that explain a failure.
const LookTimeout = 10 * time.Second

// nodePath matches the path of a request about one node.
var nodePath = regexp.MustCompile(`^/v1/(?:nodes|x/nodes|x/cluster/owners)/([^/?]+)`)

// IsRefusal reports whether the API has understood a request of a known caller, and said no.
func IsRefusal(err error) bool {
	switch client.Status(err) {
	case http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound, http.StatusConflict:
		return true
	default:
		return false
	}
}

// ForPeople rewords the refusal with which a command ends: without the request's path and status, and with the node as the user has
// named it.
func ForPeople(ctx context.Context, api *client.Client, err error) error {
	answer, ok := errors.AsType[*client.Error](err)
	if !ok || !IsRefusal(err) || IsUnknownRoute(err) {
		return err
	}
	text := apiText(err)
	match := nodePath.FindStringSubmatch(answer.Path)
	if match == nil {
		return Reword(err, text)
	}
	name, _ := url.PathUnescape(match[1]) // the client has escaped it
	ctx, cancel := context.WithTimeout(ctx, LookTimeout)
	defer cancel()
	switch n, readErr := api.GetNode(ctx, name); {
	case readErr == nil:
		text = WithName(text, n, name)
	case IsMissing(readErr) && IsMissing(err):
		text = strings.TrimSuffix(text, ".") + `: "ferrite node list" lists the nodes`
	}
	return Reword(err, text)
}

// WithName replaces a node's UUID in a text with what the user has called the node. A UUID in a path stays, since it may name a file.
func WithName(text string, n *client.Node, name string) string {
	if n.UUID == "" {
		return text
	}
	return strings.NewReplacer(" "+n.UUID, " "+name, `"`+n.UUID, `"`+name).Replace(text)
}
