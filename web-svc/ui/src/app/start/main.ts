/** The entry of every visit. It is small, because the player of a first video starts before the page. */

import { startFirstVideo } from './first-video';
import '../../components/styles/tokens.css';
import '../../components/styles/base.css';
import '../../components/styles/shell.css';
import '../../components/styles/controls.css';
import '../../components/styles/fields.css';
import '../../components/styles/overlays.css';
import '../../components/styles/grids.css';
import '../../components/styles/cards.css';
import '../../components/styles/table.css';
import '../../video/player/start/stage.css';
import '../../video/player/device/turned-phone.css';
import '../../library/guest/guest-layout.css';
import '../watch/watch-layout.css';
import '../embed/embed-layout.css';
import '../shell/plain-frame.css';
import '../../components/styles/zoom.css';
import '../../components/styles/contrast.css';

// The page works without that head start.
void startFirstVideo().finally(() => import('./mount-page'));
