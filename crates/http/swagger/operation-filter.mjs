/** Filters the operations by words. The filter of Swagger UI matches only the names of groups, and only in their exact case. */

import { FIRST_STEPS } from './first-steps.mjs';

/** The first letter of a word matches nearly everything, and drawing that would delay the next ones. */
const TYPING_PAUSE_MS = 250;

/** The plug-in for Swagger UI. */
export function operationFilter({ React: { createElement } }) {
  let timer;
  const FilterContainer = ({ layoutActions, specSelectors }) => {
    const input = createElement('input', {
      type: 'search',
      'aria-label': 'Filter the requests',
      placeholder: 'Filter, such as "upload"',
      style: { width: '100%', maxWidth: 'none' },
      onChange: ({ target }) => {
        clearTimeout(timer);
        timer = setTimeout(() => layoutActions.updateFilter(target.value), TYPING_PAUSE_MS);
      },
    });
    const status = specSelectors.taggedOperations().isEmpty() ? 'No request has all of these words.' : '';
    return createElement('div', { className: 'wrapper' }, input, createElement('p', { role: 'status' }, status));
  };
  // Swagger UI would claim that the document has no operations.
  const operations = (Original) => (props) => (props.specSelectors.taggedOperations().isEmpty() ? null : createElement(Original, props));
  const OperationTag = (Original) => (props) => {
    const beginsOpen = props.tag === FIRST_STEPS || props.layoutSelectors.filterText();
    const getConfigs = () => ({ ...props.getConfigs(), docExpansion: beginsOpen ? 'list' : 'none' });
    return createElement(Original, { ...props, getConfigs });
  };
  return {
    fn: { opsFilter: matchingGroups },
    statePlugins: { layout: { selectors: { filterText: (state) => state.get('filter') || '' } } },
    components: { FilterContainer },
    wrapComponents: { operations, OperationTag },
  };
}

function matchingGroups(groups, text) {
  const words = text.toLowerCase().split(/\s+/);
  return groups
    .map((group, tag) => group.update('operations', (entries) => entries.filter((entry) => hasAllWords(tag, entry, words))))
    .filter((group) => !group.get('operations').isEmpty());
}

function hasAllWords(tag, entry, words) {
  const operation = entry.get('operation');
  const text = [tag, entry.get('method'), entry.get('path'), operation.get('operationId'), operation.get('summary')].join(' ');
  return words.every((word) => text.toLowerCase().includes(word));
}
