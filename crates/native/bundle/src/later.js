const LATER = (() => {
  // The modules are instantiated in order.
  const loader = (...names) => async (callback, data) => {
    for (const { module } of await Promise.all(names.map(etcdlabBoot.loadModule))) {
      await WebAssembly.instantiate(module, { __wasm_split: wasm });
    }
    wasm.__indirect_function_table.get(callback)(data, true);
  };
  return {
    __wasm_split_load_later: loader('shared', 'later'),
    __wasm_split_load_inside: loader('inside'),
  };
})();
