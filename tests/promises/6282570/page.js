// A program that embeds the lab and uses the parts of the page API that were added after 0f6bb2e.
const expect = (truth, claim) => {
  if (!truth) throw new Error(`broken: ${claim}`);
};
const find = (id) => document.querySelector(`[data-testid=${id}]`);
const member = (name) => etcdlab.state().members.find((m) => m.name === name);

expect(etcdlab.version === 1, 'version');
await etcdlab.ready;

for (const id of ['lessons-button', 'drills-button', 'cheats-button', 'honest-button', 'profile', 'language',
  'switch-completion', 'switch-teacher', 'kill-leader', 'split', 'hold-play', 'side-members',
  'side-log', 'side-keys', 'side-events', 'stage', 'headline']) {
  expect(find(id), `data-testid=${id}`);
}

const put = await etcdlab.exec('etcdctl put name Alice', { host: 'client', console: 0 });
expect(put.code === 0 && put.output === 'OK\n', 'exec on a numbered console');

const state = etcdlab.state();
expect(state.profile === '3.4', 'the release is 3.4 when nothing names one');
expect(Array.isArray(state.losses) && state.losses.length === 0, 'state().losses');
expect(member('m1').version === '3.4.23' && member('m1').machine === '', 'version and machine of a member');

await etcdlab.act({ kind: 'kill', member: 'm2' });
await etcdlab.act({ kind: 'upgrade', member: 'm2', release: '3.5' });
await etcdlab.act({ kind: 'start', member: 'm2' });
await etcdlab.act({ kind: 'wait', target: 'm2' });
expect(member('m2').version.startsWith('3.5.'), 'act upgrade');

await etcdlab.act({ kind: 'pause', member: 'm3' });
expect(member('m3').status === 'paused', 'act pause');
await etcdlab.act({ kind: 'resume', member: 'm3' });
await etcdlab.act({ kind: 'cut-one-way', from: ['m1'], to: ['m2'] });
await etcdlab.act({ kind: 'heal' });

const seconds = async () => Number((await etcdlab.exec('date +%s')).output);
const before = await seconds();
await etcdlab.act({ kind: 'clock', machine: 'client', by_s: 86400 });
expect((await seconds()) - before >= 86400, 'act clock');

expect(/[?&]seed=11/.test(etcdlab.link()), 'link');
return 'kept';
