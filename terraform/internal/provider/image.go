// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
	"ferrite/deploy/image/imagename"
	"ferrite/internal/errcode"
)

// images is the resource ferrite_image.
type images struct{ site *site }

type imageModel struct {
	imageArguments
	Timeouts timeouts.Value `tfsdk:"timeouts"`
}

// imageArguments converts to a client.Image.
type imageArguments struct {
	Name     string `tfsdk:"name"`
	URL      string `tfsdk:"url"`
	Checksum string `tfsdk:"checksum"`
	Format   string `tfsdk:"format"`
	User     string `tfsdk:"user"`
}

func (images) Metadata(_ context.Context, _ resource.MetadataRequest, r *resource.MetadataResponse) {
	r.TypeName = "ferrite_image"
}

func (images) Schema(ctx context.Context, _ resource.SchemaRequest, r *resource.SchemaResponse) {
	forcesNew := []planmodifier.String{stringplanmodifier.RequiresReplace()}
	optional := schema.StringAttribute{Optional: true, Computed: true, Default: stringdefault.StaticString("")}
	r.Schema.Attributes = map[string]schema.Attribute{
		"name":     schema.StringAttribute{Required: true, PlanModifiers: forcesNew},
		"url":      schema.StringAttribute{Required: true},
		"checksum": optional, "format": optional, "user": optional,
	}
	r.Schema.Blocks = map[string]schema.Block{"timeouts": timeouts.BlockAll(ctx)}
}

// ModifyPlan checks the name, and notes the image for the checks of the instances that depend on it, which are planned later.
func (k images) ModifyPlan(ctx context.Context, q resource.ModifyPlanRequest, r *resource.ModifyPlanResponse) {
	if q.Plan.Raw.IsNull() || q.Plan.Raw.Equal(q.State.Raw) {
		return
	}

	var name, oldName types.String
	r.Diagnostics.Append(q.Plan.GetAttribute(ctx, path.Root("name"), &name)...)
	r.Diagnostics.Append(q.State.GetAttribute(ctx, path.Root("name"), &oldName)...)
	if name.Equal(oldName) {
		k.site.keptImages.Store(name.ValueString(), nil)
	}

	var m imageModel
	if q.Plan.Raw.IsFullyKnown() {
		m, _ = load[imageModel](ctx, q.Plan, &r.Diagnostics)
	}
	k.site.plannedImages.Store(name.ValueString(), client.Image(m.imageArguments))

	if err := imagename.Check(name.ValueString()); err != nil && !name.IsUnknown() {
		failed(&r.Diagnostics, errcode.Mark(errcode.InvalidRequest, err))
	}
	k.warnIfTaken(ctx, m, &r.Diagnostics)
}

// warnIfTaken does not fail the plan, because the same apply may free the name.
func (k images) warnIfTaken(ctx context.Context, m imageModel, diags *diag.Diagnostics) {
	if k.site.newImage(m.Name) == nil {
		return
	}

	stored, _ := k.find(ctx, m) // the apply checks the name in any case
	if stored != nil && *stored != m.imageArguments {
		diags.AddWarning("Another image is named "+m.Name,
			"The apply fails unless it frees that name first. Import that image if it is yours, or choose another name.")
	}
}

// find returns the stored image with a model's name, or nil. An equal checksum keeps the model's spelling.
func (k images) find(ctx context.Context, m imageModel) (*imageArguments, error) {
	ctx, cancel := k.site.within(ctx, m.Timeouts.Read)
	defer cancel()

	var list *client.ImageList
	err := k.site.api.Retry(ctx, func() (err error) {
		list, err = k.site.api.Client.Images(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}

	at := slices.IndexFunc(list.Images, func(i client.ListedImage) bool { return i.Name == m.Name })
	if at < 0 {
		return nil, nil
	}
	found := imageArguments(list.Images[at].Image)
	if strings.EqualFold(found.Checksum, m.Checksum) {
		found.Checksum = m.Checksum
	}
	return &found, nil
}

// newImage returns the image with a name if this plan creates it, or else nil.
func (s *site) newImage(name string) *client.Image {
	planned, found := s.plannedImages.Load(name)
	_, kept := s.keptImages.Load(name)
	if !found || kept || name == "" {
		return nil
	}
	return new(planned.(client.Image))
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
	timeout := m.Timeouts.Create
	if replace {
		timeout = m.Timeouts.Update
	}
	ctx, cancel := k.site.within(ctx, timeout)
	defer cancel()

	add := func() error { return k.site.api.Client.AddImage(ctx, client.Image(m.imageArguments), replace) }
	return ok && !failed(diags, k.site.api.Retry(ctx, add))
}

func (k images) Read(ctx context.Context, q resource.ReadRequest, r *resource.ReadResponse) {
	m, ok := load[imageModel](ctx, q.State, &r.Diagnostics)
	found, err := k.find(ctx, m)
	if !ok || failed(&r.Diagnostics, err) {
		return
	}

	if found == nil {
		r.State.RemoveResource(ctx)
		return
	}
	m.imageArguments = *found
	r.Diagnostics.Append(r.State.Set(ctx, m)...)
}

func (k images) Delete(ctx context.Context, q resource.DeleteRequest, r *resource.DeleteResponse) {
	if m, ok := load[imageModel](ctx, q.State, &r.Diagnostics); ok {
		ctx, cancel := k.site.within(ctx, m.Timeouts.Delete)
		defer cancel()
		failed(&r.Diagnostics, k.site.api.Delete(ctx, k.site.api.Client.DeleteImage, m.Name))
	}
}

func (images) ImportState(ctx context.Context, q resource.ImportStateRequest, r *resource.ImportStateResponse) {
	for name, value := range map[string]string{"name": q.ID, "url": "", "checksum": "", "format": "", "user": ""} {
		r.Diagnostics.Append(r.State.SetAttribute(ctx, path.Root(name), value)...)
	}
}
