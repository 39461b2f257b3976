// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
)

// nodes is the data source ferrite_nodes.
type nodes struct{ site *site }

type nodesModel struct {
	Selector string   `tfsdk:"selector"`
	Names    []string `tfsdk:"names"`
}

func (nodes) Metadata(_ context.Context, _ datasource.MetadataRequest, r *datasource.MetadataResponse) {
	r.TypeName = "ferrite_nodes"
}

func (nodes) Schema(_ context.Context, _ datasource.SchemaRequest, r *datasource.SchemaResponse) {
	r.Schema.Attributes = map[string]schema.Attribute{
		"selector": schema.StringAttribute{Required: true},
		"names":    schema.ListAttribute{Computed: true, ElementType: types.StringType},
	}
}

func (k nodes) Read(ctx context.Context, q datasource.ReadRequest, r *datasource.ReadResponse) {
	m, ok := load[nodesModel](ctx, q.Config, &r.Diagnostics)
	if !ok {
		return
	}

	var found []*client.Node
	query := client.Query{Fields: []string{"uuid", "name"}, Filter: map[string]string{"selector": m.Selector}}
	err := k.site.api.Retry(ctx, func() (err error) {
		found, err = k.site.api.Client.ListNodes(ctx, query)
		return err
	})
	if failed(&r.Diagnostics, err) {
		return
	}

	m.Names = []string{}
	for _, n := range found {
		m.Names = append(m.Names, cmp.Or(n.Name, n.UUID))
	}
	slices.Sort(m.Names)
	r.Diagnostics.Append(r.State.Set(ctx, m)...)
}
