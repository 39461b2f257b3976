// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package namedimages

import (
	"encoding/json"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/internal/diskimage"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// DeploymentKey is the key of a job's request that holds a deployment in one step.
const DeploymentKey = "deployment"

// jobBody is the request that a deployment job sends to each node.
type jobBody struct {
	Target     string            `json:"target"`
	Deployment *instance.Request `json:"deployment"`
	// Found lies beside the deployment, where stored jobs have it and every runner reads it.
	Found *instance.Found `json:"found,omitempty"`
}

// Pin returns the body of a job's request with the URL and the checksum that the name of its image has now, so that all nodes and all
// retries get one image. It returns any other body as it is.
func (c Catalog) Pin(body string) (string, error) {
	var job jobBody
	if json.Unmarshal([]byte(body), &job) != nil || job.Deployment == nil {
		return body, nil //nolint:nilerr // the bodies of other verbs need not be objects
	}
	q := *job.Deployment
	if instance.IsImageName(q.Image) {
		image, err := c.Find(q.Image)
		if err != nil {
			return "", errcode.Mark(errcode.Marked(err), refuse(node.Invalid, "Cannot deploy: %s.", err))
		}
		q = q.Pinned(image, diskimage.Content{})
	}
	if q.Found != nil && *q.Found != (instance.Found{}) {
		job.Found = q.Found
	}
	q.Found = nil
	job.Deployment = &q
	var pinned strings.Builder
	e := json.NewEncoder(&pinned)
	e.SetEscapeHTML(false) // the size of the body has been checked
	err := e.Encode(job)
	return pinned.String(), err
}

// PinnedIn returns what Pin has noted about the image of a job's request, or nil.
func PinnedIn(body []byte) *instance.Found {
	var job jobBody
	_ = json.Unmarshal(body, &job) // the caller has read the deployment in it
	return job.Found
}
