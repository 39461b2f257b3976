// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/deploy/boot"
)

// New returns the command "ferrite boot".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("boot", "Set up network boot", "", "  ferrite boot dnsmasq --config ferrite.yaml --tftp 192.0.2.1", newDnsmasq(env.API()))
}

func newDnsmasq(a *cmdutil.API) *cobra.Command {
	var tftp string
	var reserve bool
	c := &cobra.Command{
		Use: "dnsmasq", Short: "Print the configuration for the site's dnsmasq", Args: cmdutil.NoArgs,
		Long: `Print the dnsmasq configuration that directs machines to iPXE, and iPXE to its scripts.

Firmware loads undionly.kpxe (BIOS), snponly.efi (x86 UEFI) or ipxe-arm64.efi by TFTP, unless pxe.ipxe_bootfile_name_by_arch names other
files; they are in /usr/lib/ipxe with Debian 13's package ipxe. UEFI that boots by HTTP gets iPXE from a conductor, which reads it from
that folder or from boot_folders. iPXE then uses HTTP: the first script is BOOT-URL/boot/ipxe.

BOOT-URL is the setting boot_url, from a flag, the environment or the file, as for "ferrite serve".

--reservations reads the nodes from the API, and adds a dhcp-host line for each port with an IPv4 address (the column ip of
"ferrite node enroll"). Run the command again and restart dnsmasq when addresses change.`,
		Example: "  ferrite boot dnsmasq --config ferrite.yaml --tftp 192.0.2.1 > /etc/dnsmasq.d/ferrite.conf\n" +
			"  ferrite boot dnsmasq --boot-url http://boot.example:6386 --tftp 192.0.2.1 --reservations\n" +
			"  dnsmasq --test",
		RunE: func(c *cobra.Command, _ []string) error {
			s, err := settings.Load(c)
			if err != nil {
				return err
			}
			url := s.String("boot_url")
			text, err := boot.Dnsmasq(url, tftp, s.Strings("pxe.ipxe_bootfile_name_by_arch"))
			if err != nil && url == "" {
				err = fmt.Errorf("%w; name it by --boot-url, or by boot_url in the file of --config", err)
			}
			if err != nil {
				return cmdutil.Usage(err)
			}
			if reserve {
				hosts, err := readReservations(c.Context(), a, c.ErrOrStderr())
				if err != nil {
					return cmdutil.Explain(err, a)
				}
				text += hosts
			}
			_, err = fmt.Fprint(c.OutOrStdout(), text)
			return err
		},
	}
	settings.Bind(c)
	settings.Hide(c)
	c.Flags().Lookup("boot-url").Hidden = false
	c.Flags().StringVar(&tftp, "tftp", "", `IPv4 address of the TFTP server that has the files of iPXE, or "self" if dnsmasq serves them`)
	c.Flags().BoolVar(&reserve, "reservations", false, "also reserve the addresses of the nodes")
	a.Bind(c.Flags())
	return c
}
