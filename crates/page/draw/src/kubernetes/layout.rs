//! Arranges the machines in a pane.
//!
//! | Pane | Arrangement |
//! |---|---|
//! | Tall | The machines above a row of clients |
//! | Wide and low | kubectl, the machines and the workers side by side |
//! | Too narrow for the machines | One row of tiles per machine, without connections |
//! | Too low for that | One tile per component, summed over all machines |

use super::boxes::{BUS_OFFSET, HEADER_HEIGHT, terminal_name};
use super::canvas::{Diagram, Group, GroupKind, Point, Rect, Shape};
use super::model::{Machine, Model, Node, Tile, Tone};
use super::text::{Anchor, Text};
use primitives::{plural, texts};

/// The smallest and the largest height of a machine's box.
const BOX_HEIGHT: (f64, f64) = (156.0, 204.0);
/// The smallest height of a tile or a worker's box.
const ROW_MIN: f64 = 36.0;
const GAP: f64 = 10.0;
const SCALE_MAX: f64 = 1.8;

/// Lays out a model in a pane of this size in pixels.
pub fn layout(model: &Model, width: f64, height: f64) -> Diagram {
    // A large pane shows the same diagram, magnified, as far as the tiles keep their full names.
    let roomy = machine_widths(model).map(|(_, width_max)| width_max).sum::<f64>().min(860.0);
    // One control plane also fits a narrow pane, in two columns.
    let tall_width = if model.machines.len() == 1 && width < 680.0 { 400.0 } else { roomy + 60.0 };
    let tall = (width / tall_width).min(height / 320.0);
    let low = (width / (roomy + 320.0)).min(height / 196.0);
    let scale = tall.max(low).clamp(1.0, SCALE_MAX);
    let width = (width / scale).round();
    let height = (height / scale).round();
    let mut diagram = Diagram { width, height, groups: Vec::new() };
    let margin = if width < 600.0 { 8.0 } else { 14.0 };
    let area = Rect::new(margin, 2.0, width - 2.0 * margin, height - 9.0);
    if model.machines.is_empty() {
        let columns = ((area.width / 150.0) as usize).clamp(1, model.workers.len().max(1));
        let rows =
            model.workers.len().div_ceil(columns).clamp(1, (area.height / 44.0).max(1.0) as usize);
        let area = area.clamp_size(200.0 * columns as f64, 76.0 * rows as f64);
        diagram.draw_workers(model, area, columns, rows);
        return diagram;
    }
    let mut arrangements = [Diagram::try_stacked, Diagram::try_side_by_side, Diagram::try_table];
    if low > tall.max(1.0) {
        arrangements.swap(0, 1);
    }
    // An arrangement that does not fit draws nothing and returns false.
    if !arrangements.iter().any(|arrange| arrange(&mut diagram, model, area)) {
        diagram.draw_summary(model, area);
    }
    diagram
}

/// The smallest and the largest width of each machine's box.
fn machine_widths(model: &Model) -> impl Iterator<Item = (f64, f64)> {
    let is_single = model.api_servers().count() == 1;
    model.machines.iter().map(move |machine| match (&machine.kubernetes, machine.etcd.len()) {
        (Some(_), 0) => (150.0, 340.0),
        (Some(_), _) if is_single => (250.0, 680.0),
        (Some(_), _) => (204.0, 326.0),
        (None, 0..=1) => (130.0, 220.0),
        (None, 2..=3) => (166.0, 300.0),
        (None, _) => (200.0, 300.0),
    })
}

/// The largest useful size of a worker's box. It only needs to be large for many pods.
fn worker_size(model: &Model) -> (f64, f64) {
    let has_many_pods = model.workers.iter().any(|node| node.pod_count > 6);
    if has_many_pods { (300.0, 110.0) } else { (170.0, 70.0) }
}

/// The space before a machine's box. That before the first etcd machine holds a connection.
fn gap_before(model: &Model, index: usize) -> f64 {
    match index {
        0 => 0.0,
        _ if index == model.api_servers().count() => 26.0,
        _ => GAP,
    }
}

/// The smallest and the largest width of all machines together.
fn total_width(model: &Model) -> (f64, f64) {
    let gaps: f64 = (0..model.machines.len()).map(|index| gap_before(model, index)).sum();
    machine_widths(model).fold((gaps, gaps), |sum, own| (sum.0 + own.0, sum.1 + own.1))
}

impl Diagram {
    /// Draws the machines in a row and returns the API servers' places. `etcd_top` lowers the
    /// machines that only run etcd, so that the clients' line passes above them.
    fn draw_machines<'m>(
        &mut self,
        model: &'m Model,
        area: Rect,
        etcd_top: f64,
    ) -> Vec<(Rect, &'m Tile)> {
        let (width_min, width_max) = total_width(model);
        let share = (area.width - width_min) / (width_max - width_min);
        let mut x = area.x;
        let mut servers = Vec::new();
        for (index, (machine, (width_min, width_max))) in
            model.machines.iter().zip(machine_widths(model)).enumerate()
        {
            x += gap_before(model, index);
            let width = width_min + (width_max - width_min) * share;
            if let Some(tiles) = &machine.kubernetes {
                let rect = Rect::new(x, area.y, width, area.height);
                servers.push((self.draw_control_plane(rect, machine, tiles), &tiles[0]));
            } else {
                let rect = Rect::new(x, area.y + etcd_top, width, area.height - etcd_top);
                let (end_x, end_y) = self.draw_etcd_machine(rect, machine);
                if let Some((server, tile)) = servers.last().filter(|_| index == servers.len()) {
                    let y = server.centre_y();
                    let turn = rect.x - 14.0;
                    self.draw_etcd_connection(
                        &[(server.right(), y), (turn, y), (turn, end_y), (end_x, end_y)],
                        tile,
                    );
                }
            }
            x += width;
        }
        servers
    }

    /// Connects the clients' shared line, which is at height `y`, to each API server.
    fn connect_api_servers(&mut self, servers: &[(Rect, &Tile)], y: f64) {
        for (rect, tile) in servers {
            self.draw_arrow(&[(rect.centre_x(), y), (rect.centre_x(), rect.y)], !tile.is_up);
        }
    }

    /// Draws the workers in a grid and returns the places of those that connect to an API server,
    /// each with whether its connection is broken. If there are too many, faulty ones come first
    /// and the last cell counts the rest.
    fn draw_workers(
        &mut self,
        model: &Model,
        area: Rect,
        columns: usize,
        rows: usize,
    ) -> Vec<(Rect, bool)> {
        let mut workers: Vec<&Node> = model.workers.iter().collect();
        let cells = columns * rows;
        let mut places = Vec::new();
        let cell = |index| area.grid_cell(index, columns, rows, 8.0);
        if workers.len() > cells {
            workers.sort_by_key(|node| node.kubelet.tone);
            let rest = workers.split_off(cells - 1);
            let tile = node_summary(model, &rest, texts("+{0} nodes"));
            self.draw_tile(cell(cells - 1), &tile, "");
            places.push((cell(cells - 1), tile.is_broken));
        }
        for (index, node) in workers.into_iter().enumerate() {
            self.draw_node(cell(index), node);
            if node.kubelet.tone != Tone::Plain {
                places.push((cell(index), node.kubelet.is_broken));
            }
        }
        places
    }

    fn try_side_by_side(&mut self, model: &Model, area: Rect) -> bool {
        let (width_min, width_max) = total_width(model);
        let is_narrow = area.width < 700.0;
        let (gap, kubectl_width) = match (&model.endpoint, is_narrow) {
            (Some(_), _) => (12.0, 110.0),
            (None, true) => (16.0, 60.0),
            (None, false) => (24.0, 80.0),
        };
        let spare = area.width - kubectl_width - 2.0 * gap - 6.0 - width_max;
        let workers_width =
            spare.clamp(if is_narrow { 112.0 } else { 132.0 }, worker_size(model).0);
        let side_width = if model.workers.is_empty() { 0.0 } else { workers_width + gap + 6.0 };
        let width = (area.width - kubectl_width - gap - side_width).min(width_max);
        if width < width_min || area.height < BOX_HEIGHT.0 {
            return false;
        }
        let area = area.clamp_size(kubectl_width + gap + width + side_width, BOX_HEIGHT.1);
        let boxes = Rect::new(area.x + kubectl_width + gap, area.y, width, area.height);
        let servers = self.draw_machines(model, boxes, BUS_OFFSET + 8.0);
        let bus = area.y + BUS_OFFSET;
        let (Some((first, _)), Some((last, _))) = (servers.first(), servers.last()) else {
            return true;
        };
        let is_single = servers.len() == 1;
        let is_broken = model.kubectl.is_broken;
        let tile = |y: f64| Rect::new(area.x, y - 22.0, kubectl_width, 44.0);
        let kubectl = match &model.endpoint {
            _ if is_single => tile(first.centre_y()),
            Some(endpoint) => {
                let shared = tile(bus);
                let kubectl = tile(bus + 76.0);
                self.draw_tile(shared, endpoint, "");
                self.draw_arrow(
                    &[(shared.centre_x(), kubectl.y), (shared.centre_x(), shared.bottom())],
                    is_broken,
                );
                kubectl
            }
            None => tile(bus),
        };
        self.draw_tile(kubectl, &model.kubectl, "");
        if is_single {
            self.draw_arrow(
                &[(kubectl.right(), first.centre_y()), (first.x, first.centre_y())],
                is_broken,
            )
        } else {
            self.draw_line(&[(kubectl.right(), bus), (last.centre_x(), bus)], is_broken)
        };
        let rows = model.workers.len().clamp(1, ((area.height + 8.0) / 48.0) as usize);
        let column = Rect::new(area.right() - workers_width, area.y, workers_width, area.height);
        let places = self.draw_workers(
            model,
            column.clamp_size(workers_width, (worker_size(model).1 + 8.0) * rows as f64 - 8.0),
            1,
            rows,
        );
        if !is_single || !places.is_empty() {
            self.connect_api_servers(&servers, bus);
        }
        let spine = column.x - (gap / 2.0 + 3.0).round();
        let ends: Vec<(Point, bool)> = places
            .iter()
            .map(|(rect, is_broken)| ((rect.x, rect.centre_y()), *is_broken))
            .collect();
        self.draw_branches(&[(last.centre_x(), bus), (spine, bus)], &ends, |(_, y)| (spine, y));
        true
    }

    fn try_stacked(&mut self, model: &Model, area: Rect) -> bool {
        const SPINE: f64 = 12.0;
        let (width_min, width_max) = total_width(model);
        let width = (area.width - SPINE).min(width_max.max(520.0));
        let gap = ((area.height - 240.0) / 3.0).clamp(18.0, 44.0);
        if width < width_min || area.height < BOX_HEIGHT.0 + gap + 48.0 {
            return false;
        }
        let clients_height = (area.height - gap - 176.0)
            .clamp(48.0, worker_size(model).1)
            .min(area.height - gap - BOX_HEIGHT.0);
        let area = area.clamp_size(width + SPINE, BOX_HEIGHT.1 + gap + clients_height);
        let boxes = Rect::new(area.x + SPINE, area.y, width, area.height - gap - clients_height);
        let servers = self.draw_machines(model, boxes, 0.0);
        let top = boxes.bottom() + gap;
        let bus = (boxes.bottom() + gap * 0.55).round();
        let kubectl_width = (width * 0.16).clamp(62.0, 96.0);
        let rest = width - kubectl_width - 8.0;
        let columns = model.workers.len().clamp(1, ((rest + 8.0) / 124.0).max(1.0) as usize);
        let used = rest.min(worker_size(model).0 * model.workers.len() as f64);
        let kubectl =
            Rect::new(boxes.x + (rest - used) / 2.0, top, kubectl_width, clients_height.min(48.0));
        self.draw_tile(kubectl, &model.kubectl, "");
        let row = Rect::new(kubectl.right() + 8.0, top, used, clients_height);
        let mut places = self.draw_workers(model, row, columns, 1);
        places.push((kubectl, model.kubectl.is_broken));
        let ends: Vec<(Point, bool)> = places
            .iter()
            .map(|(rect, is_broken)| ((rect.centre_x(), rect.y), *is_broken))
            .collect();
        self.draw_branches(&[(area.x, bus)], &ends, |(x, _)| (x, bus));
        let start = (area.x, bus);
        let is_broken = model.kubectl.is_broken;
        match servers[..] {
            [] => {}
            [(rect, _)] => {
                self.draw_arrow(
                    &[start, (area.x, rect.centre_y()), (rect.x, rect.centre_y())],
                    is_broken,
                );
            }
            [.., (last, _)] => {
                let y = area.y + BUS_OFFSET;
                let group = self.draw_line(&[start, (area.x, y), (last.centre_x(), y)], is_broken);
                let label =
                    Text { is_data: true, ..Text::note_style(boxes.x, bus - 5.0, Anchor::Start) };
                let endpoint = model.endpoint.as_ref().filter(|_| gap >= 32.0);
                let label =
                    endpoint.and_then(|endpoint| label.first_fitting(width, &endpoint.names));
                group.shapes.extend(label.map(|text| Shape::Text(text, true)));
                self.connect_api_servers(&servers, y);
            }
        }
        true
    }

    /// Connects clients to the end of a shared `trunk`, each through its `junction`. Working
    /// connections are drawn last, so that a shared stretch is only red if all of them are broken.
    fn draw_branches(
        &mut self,
        trunk: &[Point],
        ends: &[(Point, bool)],
        junction: impl Fn(Point) -> Point,
    ) {
        for draws_broken in [true, false] {
            for (end, _) in ends.iter().filter(|(_, is_broken)| *is_broken == draws_broken) {
                self.draw_line(&[trunk, &[junction(*end), *end]].concat(), draws_broken);
            }
        }
    }

    /// One row of tiles per machine, above a row of workers.
    fn try_table(&mut self, model: &Model, area: Rect) -> bool {
        let is_inline = area.width >= 520.0;
        let padding = if is_inline { 6.0 } else { HEADER_HEIGHT + 5.0 };
        let machines = model.machines.len();
        // A single control plane also shows its directories if there is room for a second row.
        let has_dirs = machines == 1 && !is_inline && area.height >= 160.0;
        let tile_rows = 1 + usize::from(has_dirs);
        let rows = machines * tile_rows + usize::from(!model.workers.is_empty());
        let height =
            (area.height - padding * machines as f64 - 4.0 * (rows - 1) as f64) / rows as f64;
        if height < ROW_MIN {
            return false;
        }
        let spare = (height - 52.0).max(0.0);
        let height = height - spare;
        let mut y = area.y + spare * rows as f64 / 2.0;
        let tiles_height = (height + 4.0) * tile_rows as f64 - 4.0;
        for machine in &model.machines {
            let rect = Rect::new(area.x, y, area.width, tiles_height + padding);
            let tiles = if is_inline {
                self.draw_row_label(rect, machine);
                Rect::new(rect.x + 118.0, y + 3.0, rect.width - 122.0, height)
            } else {
                self.draw_machine_frame(rect, machine, true);
                Rect::new(rect.x + 5.0, y + HEADER_HEIGHT, rect.width - 10.0, tiles_height)
            };
            let dir = machine.data_dir.iter().filter(|_| machine.kubernetes.is_none());
            let mut own: Vec<&Tile> = machine.components().chain(dir).collect();
            if has_dirs && machine.kubernetes.is_some() {
                own.splice(2..2, &machine.data_dir);
                own.extend(machine.unused_dirs.first());
            }
            let columns = own.len().div_ceil(tile_rows);
            for (index, tile) in own.iter().enumerate() {
                self.draw_tile(
                    tiles.grid_cell(index, columns, tile_rows, 4.0),
                    tile,
                    terminal_name(machine),
                );
            }
            y += tiles_height + padding + 4.0;
        }
        let columns = model.workers.len().clamp(1, (area.width / 116.0).max(1.0) as usize);
        self.draw_workers(model, Rect::new(area.x, y, area.width, height), columns, 1);
        true
    }

    /// A machine's box with its name at the left, beside the tiles.
    fn draw_row_label(&mut self, rect: Rect, machine: &Machine) {
        let x = rect.x + 10.0;
        let y = rect.centre_y();
        let name =
            Text::name_style(x, y - 3.0, Anchor::Start).fit_or_truncate(104.0, &[machine.title()]);
        let address = Text { is_data: true, ..Text::note_style(x, y + 12.0, Anchor::Start) };
        let texts = name.into_iter().chain(address.first_fitting(104.0, &[&machine.address]));
        self.groups.push(Group {
            kind: GroupKind::Machine,
            machine: terminal_name(machine).into(),
            tone: Tone::Plain,
            tooltip: machine.name.clone(),
            shapes: [Shape::Outline(rect)]
                .into_iter()
                .chain(texts.map(|it| Shape::Text(it, false)))
                .collect(),
        });
    }

    /// One tile per component, for the data directory and for the nodes.
    fn draw_summary(&mut self, model: &Model, area: Rect) {
        let all = || model.machines.iter().flat_map(|it| it.components().chain(&it.data_dir));
        let ids =
            ["kube-apiserver", "etcd", "data-dir", "kube-scheduler", "kube-controller-manager"];
        let mut tiles: Vec<Tile> = Vec::new();
        for id in ids {
            let instances: Vec<&Tile> = all().filter(|tile| tile.id == id).collect();
            let Some(worst) = instances.iter().min_by_key(|tile| tile.tone) else { continue };
            let mut tile = Tile::clone(worst);
            if instances.len() > 1 && id != "data-dir" {
                let up = instances.iter().filter(|tile| tile.tone >= Tone::Good).count();
                tile.states = vec![
                    model.language.fill("{0} of {1} healthy", &[&up, &instances.len()]),
                    format!("{up}/{}", instances.len()),
                ];
                tile.tone = if up > 0 { tile.tone.max(Tone::Warn) } else { tile.tone };
            }
            if id == "etcd" {
                tile.names = vec![id.into()];
            }
            tiles.push(tile);
        }
        let nodes: Vec<&Node> =
            model.nodes().filter(|node| node.kubelet.tone != Tone::Plain).collect();
        tiles.push(node_summary(
            model,
            &nodes,
            plural(nodes.len() as u64, "{0} node", "{0} nodes"),
        ));
        let rows = if area.height >= 2.0 * ROW_MIN && area.width < 780.0 { 2 } else { 1 };
        if rows == 1 && area.width < 480.0 {
            tiles.retain(|tile| !["data-dir", "nodes"].contains(&tile.id));
        }
        let columns = tiles.len().div_ceil(rows);
        let area = area.clamp_size(1100.0, 56.0 * rows as f64);
        for (index, tile) in tiles.iter().enumerate() {
            self.draw_tile(area.grid_cell(index, columns, rows, 5.0), tile, "");
        }
    }
}

/// One tile for several nodes. `title` has a placeholder for their number.
fn node_summary(model: &Model, nodes: &[&Node], title: &'static str) -> Tile {
    let worst = nodes.iter().map(|node| &node.kubelet).min_by_key(|kubelet| kubelet.tone);
    let pods: u64 = nodes.iter().map(|node| u64::from(node.pod_count)).sum();
    let pods = model.language.fill(plural(pods, "{0} pod", "{0} pods"), &[&pods]);
    let faulty = worst.filter(|kubelet| kubelet.tone < Tone::Good);
    Tile {
        id: "nodes",
        names: vec![model.language.fill(title, &[&nodes.len()])],
        states: faulty.map_or(vec![pods], |kubelet| kubelet.states.clone()),
        tone: worst.map_or(Tone::Plain, |kubelet| kubelet.tone),
        notes: nodes
            .iter()
            .map(|node| format!("{}: {}", node.name, node.kubelet.state()))
            .collect(),
        is_broken: nodes.iter().all(|node| node.kubelet.is_broken),
        ..Tile::default()
    }
}
