// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const (
	deployPath  = "/x/nodes/{node}/deploy"
	rebuildPath = "/x/nodes/{node}/rebuild"

	checkDeployPath = "/x/nodes/{node}/check/deploy"
)

func deployRoutes() []route {
	image := openapi.Object("name!", "string", "url!", "string", "checksum", "string", "format", "string", "user", "string")
	request, answer := deploymentSchema(), openapi.For[instance.Answer]("Deployed")
	return []route{{
		method: post, path: deployPath, rule: policy.Must("node:set_provision_state"), handle: strict(installNode), asks: true, rank: node.RankCommand,
		doc: openapi.Call("Deploy an image with SSH keys, root disk and address, or boot an installer", http.StatusAccepted, request, answer).
			Or(http.StatusOK),

		keyed: true,
	}, {
		method: post, path: rebuildPath, rule: policy.Must("node:set_provision_state"), handle: strict(installNode), asks: true, rank: node.RankCommand,
		doc: openapi.Call("Rebuild a node with a new image or config drive", http.StatusAccepted, request, answer).
			Or(http.StatusOK),

		keyed: true,
	}, {
		method: post, path: checkDeployPath, rule: policy.Must("node:set_provision_state"), handle: strict(installNode), asks: true, rank: node.RankCommand,
		doc: openapi.Call("Check a deployment for the time when the node is free", http.StatusOK, request, answer, "replaces"),
	}, {
		method: get, path: "/x/images", rule: policy.Must("image:get"), handle: strict(withCatalog(listImages)),
		doc: openapi.OK("List named images", openapi.For[imageList]("Images")),
	}, {
		method: post, path: "/x/images", rule: policy.Must("image:create"), handle: strict(withCatalog(addImage)),
		doc: openapi.Call("Give an image a name", http.StatusCreated, image, image, "replace"),
	}, {
		method: del, path: "/x/images/{image}", rule: policy.Must("image:delete"), handle: strict(withCatalog(deleteImage)),
		doc: openapi.NoContent("Delete the name of an image", nil),
	}}
}

func withCatalog(handle func(*request, namedimages.Catalog) error) func(*request) error {
	return func(r *request) error { return handle(r, r.s.site.Images) }
}

type imageList struct {
	Conductor string        `json:"conductor"` // whose cache is described
	Images    []listedImage `json:"images"`
}

type listedImage struct {
	instance.Image
	Cache string `json:"cache"`
}

func listImages(r *request, c namedimages.Catalog) error {
	all, err := c.List()
	if err != nil {
		return err
	}
	list := imageList{Conductor: r.s.cfg.Members.Self(), Images: []listedImage{}}
	for _, image := range all {
		list.Images = append(list.Images, listedImage{image, r.s.cfg.CacheState(image.URL, image.Checksum)})
	}
	return r.document(list)
}

func addImage(r *request, c namedimages.Catalog) error {
	var image instance.Image
	given, _ := r.arg("replace")
	replace, err := wire.ParseBool("replace", cmp.Or(given, "false"))
	if err := cmp.Or(err, param.DecodeKnown("image", r.ctx.PostBody(), &image)); err != nil {
		return err
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := c.Add(ctx, image, replace); err != nil {
		return err
	}
	r.tell("image", image.Name, "url", image.URL, "checksum", image.Checksum)
	return r.marshal(http.StatusCreated, image)
}

func deleteImage(r *request, c namedimages.Catalog) error {
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := c.Delete(ctx, r.param(0)); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// installNode is POST /v1/x/nodes/{node}/deploy, /rebuild and /check/deploy.
func installNode(r *request) error {
	args, err := wire.DecodeObject(r.ctx.PostBody())
	if err := cmp.Or(err, r.checkBesideDrive(args)); err != nil {
		return err
	}
	r.ctx.Request.ResetBody() // it may be a second copy of a large drive

	q, err := ops.ParseInstallation(args, r.route.path == rebuildPath, false)
	if err != nil {
		return err
	}
	n, err := r.theNode()
	if err != nil {
		return err
	}

	if r.route.path == checkDeployPath {
		return checkDeployment(r, n, q)
	}

	caller, keyed := r.caller(), r.key != nil && !q.DryRun
	if keyed {
		caller.ReceiptFor = r.deploymentReceipt
	}

	answer, err := caller.Install(context.Background(), ops.Installation{Node: n.UUID, Request: q})
	if err == nil && keyed && answer.Unchanged {
		err = r.storeAlone(r.deploymentReceipt(n.UUID, answer))
	}
	if err != nil {
		return err
	}
	if q.DryRun || answer.Unchanged {
		return r.document(answer)
	}
	r.location("/v1/nodes/" + n.UUID + "/states")
	return r.marshal(http.StatusAccepted, answer)
}

func checkDeployment(r *request, n *node.Node, q instance.Request) error {
	q.Replaces, _ = r.arg("replaces")
	answer, err := ops.CheckDeployment(context.Background(), r.caller(), ops.Installation{Node: n.UUID, Request: q})
	if err != nil {
		return err
	}
	return r.document(answer)
}
