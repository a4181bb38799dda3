const LATER = (() => {
  // The modules are downloaded together, and instantiated in order.
  const loader = (...urls) => async (callback, data) => {
    let isThere = false;
    try {
      const download = async (url) => (await etcdlabBoot.fetchFile(url)).arrayBuffer();
      for (const bytes of await Promise.all(urls.map(download))) {
        await WebAssembly.instantiate(bytes, { __wasm_split: wasm });
      }
      isThere = true;
    } catch (error) {
      console.warn('A part of the page could not be loaded:', error);
    }
    wasm.__indirect_function_table.get(callback)(data, isThere);
  };
  return {
    __wasm_split_load_later: loader(new URL('./shared.wasm', import.meta.url), new URL('./later.wasm', import.meta.url)),
    __wasm_split_load_inside: loader(new URL('./inside.wasm', import.meta.url)),
  };
})();
