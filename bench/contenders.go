// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// dots is a chart of contenders, one line each: median and range of one figure, on a logarithmic axis, since contenders may be
// thousands of times apart.
type dots struct {
	figure string
	title  string
	rows   []*Row
}

// contenders are charts of what was compared: one for each figure that a ratio is about. Where contenders took turns at full
// speed, a paced sweep is left out: its rate is only the fleet divided by the interval, and its CPU includes the time between readings.
func (r *Report) contenders() (out []dots) {
	rows := r.Results
	if hasRounds := r.find(keptEngine) != nil || r.find(redfishEngine) != nil; hasRounds {
		rows = slices.DeleteFunc(slices.Clone(rows), (*Row).isPaced)
	}

	seen := map[string]bool{}
	for _, ratio := range r.Ratios {
		if seen[ratio.Figure] {
			continue
		}
		seen[ratio.Figure] = true
		d := dots{figure: ratio.Figure, title: r.Bench}
		if r.BMCs > 0 {
			d.title += fmt.Sprintf(", %s BMCs", short(float64(r.BMCs)))
		}
		for _, x := range rows {
			if s, ok := x.figure(ratio.Figure); ok && s.Min > 0 {
				d.rows = append(d.rows, x)
			}
		}
		if len(d.rows) > 1 {
			out = append(out, d)
		}
	}
	return out
}

// goalChart shows how much of its limit each goal has used, so that a run without contenders has a picture too.
func (r *Report) goalChart() []dots {
	d, used := dots{figure: "percent_of_limit", title: r.Bench + ", goals"}, &Report{}
	for _, g := range r.Goals {
		if s := g.Measured.times(100 / g.AtMost); s.Min > 0 {
			used.row(g.What, "").set(d.figure, s.Min).set(d.figure, s.Median).set(d.figure, s.Max)
		}
	}
	if used.sum(); len(used.Results) == 0 {
		return nil
	}
	d.rows = used.Results
	return []dots{d}
}

// timeChart shows how long each step of a run has taken.
func (r *Report) timeChart() []dots {
	d := dots{figure: "wall_s", title: r.Bench}
	for _, x := range r.Results {
		if s, ok := x.figure(d.figure); ok && s.Min > 0 {
			d.rows = append(d.rows, x)
		}
	}
	if len(d.rows) == 0 {
		return nil
	}
	return []dots{d}
}

// Draw writes the chart as SVG and PNG; both names begin with base.
func (d dots) Draw(base string) error {
	p, err := d.plot()
	if err != nil {
		return fmt.Errorf("chart of %s: %w", d.figure, err)
	}
	height := vg.Length(2.5+0.6*float64(len(d.rows))) * vg.Centimeter
	return drawBoth(p.Draw, base+"-"+strings.ReplaceAll(d.figure, "_", "-"), 2*chartWidth, height)
}

func (d dots) plot() (*plot.Plot, error) {
	rows := slices.Clone(d.rows)
	slices.SortStableFunc(rows, func(a, b *Row) int { // the greatest on top
		x, _ := a.figure(d.figure)
		y, _ := b.figure(d.figure)
		return cmp.Compare(x.Median, y.Median)
	})
	p := plot.New()
	p.Title.Text, p.X.Label.Text = d.title, strings.ReplaceAll(d.figure, "_", " ")+" (median, least to greatest; log scale)"
	p.Title.TextStyle.Font.Size, p.Title.Padding = 12, 6
	p.X.Scale, p.X.Tick.Marker = plot.LogScale{}, plot.LogTicks{Prec: -1}
	grid := plotter.NewGrid()
	grid.Vertical.Color, grid.Horizontal.Color = color.Gray{225}, color.Gray{225}
	p.Add(grid)
	marks := make(plotter.XYs, len(rows))
	values, names := make([]string, len(rows)), make([]string, len(rows))
	least, most := 0.0, 0.0
	for i, x := range rows {
		s, _ := x.figure(d.figure)
		marks[i] = plotter.XY{X: s.Median, Y: float64(i)}
		values[i], names[i] = "  "+digits(s.Median), x.Name
		span, err := plotter.NewLine(plotter.XYs{{X: s.Min, Y: float64(i)}, {X: s.Max, Y: float64(i)}})
		if err != nil {
			return nil, err
		}
		span.Color, span.Width = colours[0], vg.Points(1.5)
		p.Add(span)
		if least == 0 || s.Min < least {
			least = s.Min
		}
		most = max(most, s.Max)
	}
	points, err := plotter.NewScatter(marks)
	if err != nil {
		return nil, err
	}
	points.Color, points.Shape, points.Radius = colours[0], draw.CircleGlyph{}, vg.Points(3)
	labels, err := plotter.NewLabels(plotter.XYLabels{XYs: marks, Labels: values})
	if err != nil {
		return nil, err
	}
	for i := range labels.TextStyle {
		labels.TextStyle[i].Font.Size, labels.TextStyle[i].YAlign = 8, draw.YBottom
	}
	labels.Offset.Y = vg.Points(2)
	p.Add(points, labels)
	p.NominalY(names...)
	p.Y.Tick.Label.Font.Size = 9
	p.X.Min, p.X.Max = least/1.5, most*2
	p.Y.Min, p.Y.Max = -0.5, float64(len(rows))-0.3
	return p, nil
}
