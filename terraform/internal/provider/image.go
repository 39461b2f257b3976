// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"

	"ferrite/client"
)

// images is the resource ferrite_image.
type images struct{ site *site }

// imageModel converts to a client.Image.
type imageModel struct {
	Name     string `tfsdk:"name"`
	URL      string `tfsdk:"url"`
	Checksum string `tfsdk:"checksum"`
	Format   string `tfsdk:"format"`
	User     string `tfsdk:"user"`
}

func (images) Metadata(_ context.Context, _ resource.MetadataRequest, r *resource.MetadataResponse) {
	r.TypeName = "ferrite_image"
}

func (images) Schema(_ context.Context, _ resource.SchemaRequest, r *resource.SchemaResponse) {
	replaces := []planmodifier.String{stringplanmodifier.RequiresReplace()}
	optional := schema.StringAttribute{Optional: true, Computed: true, Default: stringdefault.StaticString("")}
	r.Schema.Attributes = map[string]schema.Attribute{
		"name":     schema.StringAttribute{Required: true, PlanModifiers: replaces},
		"url":      schema.StringAttribute{Required: true},
		"checksum": optional, "format": optional, "user": optional,
	}
}

func (k images) Create(ctx context.Context, q resource.CreateRequest, r *resource.CreateResponse) {
	if k.store(ctx, q.Plan, false, &r.Diagnostics) {
		r.State.Raw = q.Plan.Raw
	}
}

func (k images) Update(ctx context.Context, q resource.UpdateRequest, r *resource.UpdateResponse) {
	if k.store(ctx, q.Plan, true, &r.Diagnostics) {
		r.State.Raw = q.Plan.Raw
	}
}

func (k images) store(ctx context.Context, plan source, replace bool, diags *diag.Diagnostics) bool {
	m, ok := load[imageModel](ctx, plan, diags)
	add := func() error { return k.site.api.Client.AddImage(ctx, client.Image(m), replace) }
	return ok && !failed(diags, k.site.api.Retry(ctx, add))
}

func (k images) Read(ctx context.Context, q resource.ReadRequest, r *resource.ReadResponse) {
	m, ok := load[imageModel](ctx, q.State, &r.Diagnostics)
	var list *client.ImageList
	err := k.site.api.Retry(ctx, func() (err error) {
		list, err = k.site.api.Client.Images(ctx)
		return err
	})
	if !ok || failed(&r.Diagnostics, err) {
		return
	}

	at := slices.IndexFunc(list.Images, func(i client.ListedImage) bool { return i.Name == m.Name })
	if at < 0 {
		r.State.RemoveResource(ctx)
		return
	}
	found := imageModel(list.Images[at].Image)
	if strings.EqualFold(found.Checksum, m.Checksum) {
		found.Checksum = m.Checksum
	}
	r.Diagnostics.Append(r.State.Set(ctx, found)...)
}

func (k images) Delete(ctx context.Context, q resource.DeleteRequest, r *resource.DeleteResponse) {
	if m, ok := load[imageModel](ctx, q.State, &r.Diagnostics); ok {
		failed(&r.Diagnostics, k.site.api.Delete(ctx, k.site.api.Client.DeleteImage, m.Name))
	}
}

func (images) ImportState(ctx context.Context, q resource.ImportStateRequest, r *resource.ImportStateResponse) {
	r.Diagnostics.Append(r.State.Set(ctx, imageModel{Name: q.ID})...)
}
