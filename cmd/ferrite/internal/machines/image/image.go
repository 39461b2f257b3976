// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/install"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// New returns the command "ferrite image".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := cmdutil.Group("image", "Name the disk images to deploy",
		"Name the disk images to deploy. All users can see and deploy them; only system admins can change them."+cmdutil.EnvironmentHelp,
		"  ferrite image create debian-13 http://images.example/debian-13.qcow2 --ssh-user debian\n"+
			"  ferrite node deploy r07n09 --image debian-13 --ssh-key ~/.ssh/id_ed25519.pub --wait",
		newCreate(a), newList(a), newDelete(a))
	a.Bind(c.PersistentFlags())
	return c
}

func explain(err error, a *cmdutil.API) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok && (refusal.Status == http.StatusBadRequest || refusal.Status == http.StatusNotFound) {
		err = cmdutil.Reword(err, ui.Plain(refusal.Text))
	}
	return cmdutil.Explain(err, a)
}

func newCreate(a *cmdutil.API) *cobra.Command {
	var checksum, format, user string
	var replace bool
	c := &cobra.Command{
		Use: "create IMAGE URL", Short: "Give an image a name", Args: cmdutil.ExactArgs("IMAGE", "URL"),
		Long: `Store the URL and the checksum of an image under the name IMAGE. The file must stay at its URL.

The image is raw or qcow2, and may be compressed with gzip, xz, zstd or bzip2. The URL is http or https, oci://REGISTRY/NAME:TAG,
or file:///PATH of a file on the conductors.

Without --checksum, the sum of an image on a web server is taken from a file beside it (IMAGE.sha256, SHA256SUMS, SHA512SUMS,
IMAGE.SHA256SUM, CHECKSUM and others), or computed here by reading the image once. After the file has changed, create it again
with --replace.`,
		Example: "  ferrite image create debian-13 http://images.example/debian-13.qcow2 --ssh-user debian\n" +
			"  ferrite image create web file:///srv/images/web.raw --replace",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			image, err := install.Name(c.Context(), c.ErrOrStderr(), client.Image{Name: args[0], URL: args[1], Checksum: checksum, Format: format, User: user})
			if err != nil {
				return err
			}
			outcome := "added"
			if replace && exists(c.Context(), api, image.Name) {
				outcome = "replaced"
			}
			if err := api.AddImage(c.Context(), image, replace); client.Status(err) == http.StatusConflict {
				return fmt.Errorf("another image is named %s: use --replace, or another name", image.Name)
			} else if err != nil {
				return explain(err, a)
			}
			fmt.Fprintf(c.OutOrStdout(), "%s: %s\n", outcome, image.Name)
			return nil
		}),
	}
	c.Flags().StringVar(&checksum, "checksum", "", "its SHA-256 or SHA-512, or the URL of a file with sums")
	c.Flags().StringVar(&format, "format", "", "raw or qcow2, for an image that only the machines reach")
	c.Flags().StringVar(&user, "ssh-user", "", "the image's default account, for the ssh command that a deployment prints")
	c.Flags().BoolVar(&replace, "replace", false, "replace another image with this name")
	return c
}

func exists(ctx context.Context, api *client.Client, name string) bool {
	list, err := api.Images(ctx)
	return err == nil && slices.ContainsFunc(list.Images, func(i client.ListedImage) bool { return i.Name == name })
}

func newList(a *cmdutil.API) *cobra.Command {
	var output string
	c := &cobra.Command{
		Use: "list", Short: "List the named images", Args: cmdutil.NoArgs, Example: "  ferrite image list\n  ferrite image list -o json",
		Long: `List the named images. json and yaml show the whole checksums.

Each conductor has its own cache, and the list describes the one that answers: cached, fetching, absent, or off without
boot_listen. With image_download_source local, a conductor fetches an image for its first deployment.`,
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			list, err := api.Images(c.Context())
			switch {
			case err != nil:
				return explain(err, a)
			case output != "table":
				return ui.Print(c.OutOrStdout(), list.Images, output)
			case len(list.Images) == 0:
				fmt.Fprintln(c.ErrOrStderr(), `There are no named images: create one with "ferrite image create IMAGE URL".`)
				return nil
			}
			table := ui.NewTable("Image", "Format", "SSH user", "Checksum", "Cache on "+ui.Plain(list.Conductor), "URL")
			for _, i := range ui.ByName(list.Images, func(i client.ListedImage) string { return i.Name }) {
				cell := func(text string) string { return ui.Plain(cmp.Or(text, "-")) }
				table.Add(cell(i.Name), cell(i.Format), cell(i.User), cell(fmt.Sprintf("%.12s", i.Checksum)), cell(i.Cache), cell(i.URL))
			}
			return table.Print(c.OutOrStdout())
		}),
	}
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

func newDelete(a *cmdutil.API) *cobra.Command {
	return &cobra.Command{
		Use: "delete IMAGE", Short: "Delete the name of an image", Args: cmdutil.ExactArgs("IMAGE"), Example: "  ferrite image delete debian-12",
		Long: "Delete the name of an image. Its file, its cached copies and the nodes that run it stay as they are.",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := api.DeleteImage(c.Context(), args[0]); err != nil {
				return explain(err, a)
			}
			fmt.Fprintf(c.OutOrStdout(), "deleted: %s\n", ui.Plain(args[0]))
			return nil
		}),
	}
}
