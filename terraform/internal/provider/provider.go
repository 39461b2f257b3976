// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/terraform/internal/machine"
)

// site is the provider. Terraform starts a process for each configuration of it.
type site struct {
	journal *machine.Journal
	api     *machine.API  // nil until it is configured
	timeout time.Duration // of an operation whose resource sets none

	refreshed     sync.Map // the IDs of the instances that this plan has read from the state
	plannedImages sync.Map // the client.Image that this plan will store, by name; without a URL, it is not known yet
	keptImages    sync.Map // the names of those among them that the state has already

	// A resource that is renamed without a moved block is planned twice, in any order. The later call fails the plan.
	destroys atomic.Bool           // this plan destroys an instance that has no successor under its address
	excused  atomic.Pointer[error] // a refusal of a new instance that only warns unless it does
}

type settings struct {
	API       types.String `tfsdk:"api"`
	Token     types.String `tfsdk:"token"`
	Timeout   types.String `tfsdk:"timeout"`
	StateName types.String `tfsdk:"state_name"`
}

// New returns the provider's constructor.
func New(journal *machine.Journal) func() provider.Provider {
	return func() provider.Provider { return &site{journal: journal} }
}

func (*site) Metadata(_ context.Context, _ provider.MetadataRequest, r *provider.MetadataResponse) {
	r.TypeName = "ferrite"
}

func (*site) Schema(_ context.Context, _ provider.SchemaRequest, r *provider.SchemaResponse) {
	r.Schema.Attributes = map[string]schema.Attribute{
		"api":        schema.StringAttribute{Optional: true},
		"token":      schema.StringAttribute{Optional: true, Sensitive: true},
		"state_name": schema.StringAttribute{Optional: true},
		"timeout":    schema.StringAttribute{Optional: true},
	}
}

func (s *site) Resources(context.Context) []func() resource.Resource {
	return []func() resource.Resource{
		func() resource.Resource { return instances{s} },
		func() resource.Resource { return images{s} },
	}
}

func (s *site) DataSources(context.Context) []func() datasource.DataSource {
	return []func() datasource.DataSource{func() datasource.DataSource { return nodes{s} }}
}

func (s *site) Configure(ctx context.Context, q provider.ConfigureRequest, r *provider.ConfigureResponse) {
	if !q.Config.Raw.IsFullyKnown() { // a default would lead to another cluster
		failed(&r.Diagnostics, errors.New("the provider's settings are not known yet: create their sources first"))
		return
	}
	given, ok := load[settings](ctx, q.Config, &r.Diagnostics)
	if !ok || failed(&r.Diagnostics, s.connect(given)) {
		return
	}

	if state := given.StateName.ValueString(); state != "" {
		failed(&r.Diagnostics, s.api.MarkAllocations(ctx, state))
		s.warnOfLeftovers(&r.Diagnostics)
	}
}

func (s *site) warnOfLeftovers(diags *diag.Diagnostics) {
	if left := s.journal.Left(); len(left) > 0 {
		diags.AddWarning("An interrupted apply may have left machines that the state lacks",
			"An apply takes them over: "+strings.Join(left, ", ")+`. The file must have these names for that. `+
				`If "ferrite allocation list" shows none of them, delete the folder .terraform/ferrite.`)
	}
}

// timeoutOf is one entry of a resource's block "timeouts".
type timeoutOf func(ctx context.Context, otherwise time.Duration) (time.Duration, diag.Diagnostics)

// within gives an operation its deadline.
func (s *site) within(ctx context.Context, timeout timeoutOf) (context.Context, context.CancelFunc) {
	limit, _ := timeout(ctx, s.timeout) // the schema has refused a malformed one
	return context.WithTimeout(ctx, limit)
}

func (s *site) connect(given settings) (err error) {
	s.timeout, err = time.ParseDuration(cmp.Or(given.Timeout.ValueString(), "2h"))
	if err != nil || s.timeout <= 0 {
		return fmt.Errorf("the timeout is %s: wanted a duration like 90m", given.Timeout)
	}

	token, hasToken := os.LookupEnv("FERRITE_API_TOKEN")
	if !given.Token.IsNull() {
		token, hasToken = given.Token.ValueString(), true
	}
	token = strings.TrimSpace(token)
	if hasToken && token == "" { // another login may have more rights
		return errors.New("the token is empty: give one, or leave out both the setting token and FERRITE_API_TOKEN")
	}

	options := []client.Option{
		client.WithUserAgent("terraform-provider-ferrite"),
		client.WithToken(token),
		client.WithBasicAuth(os.Getenv("FERRITE_API_USER"), os.Getenv("FERRITE_API_PASSWORD")),
	}
	if file := os.Getenv("FERRITE_API_CA"); file != "" {
		roots := x509.NewCertPool()
		if pem, err := os.ReadFile(file); err != nil || !roots.AppendCertsFromPEM(pem) {
			return errors.Join(fmt.Errorf("FERRITE_API_CA is %s: wanted a file of PEM certificates", file), err)
		}
		options = append(options, client.WithRoots(roots))
	}

	urls := cmp.Or(given.API.ValueString(), os.Getenv("FERRITE_API"), "http://127.0.0.1:6385")
	s.api = machine.NewAPI(strings.Split(strings.ReplaceAll(urls, " ", ""), ","), s.journal, options...)
	return nil
}

// source is a configuration, a plan or a state.
type source interface {
	Get(ctx context.Context, target any) diag.Diagnostics
}

func load[T any](ctx context.Context, from source, diags *diag.Diagnostics) (model T, ok bool) {
	diags.Append(from.Get(ctx, &model)...)
	return model, !diags.HasError()
}

// failed reports an error, if there is one, under its code.
func failed(diags *diag.Diagnostics, err error) bool {
	if err != nil {
		diags.AddError(cmp.Or(client.CodeOf(err), errcode.CommandFailed), err.Error())
	}
	return err != nil
}
