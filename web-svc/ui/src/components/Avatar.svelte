<script lang="ts">
  import { initials } from './initials';

  interface Props {
    name: string;
  }
  const { name }: Props = $props();
</script>

<!-- The letters are decoration. As text, they would have to be part of the name of the button around them. -->
<span class="avatar" data-letters={initials(name)}></span>
