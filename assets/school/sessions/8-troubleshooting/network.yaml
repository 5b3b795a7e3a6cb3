minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: Is it the network?, ar: هل السبب الشبكة؟ }
text:
  en: |
    A server measures only its own work. The client also measures the way there and back, and any time spent in queues. When the client waits long and the slow log is empty, the difference is in the network or in the client itself, for example in an application server whose CPU is exhausted.

    The example measures `PING` from both sides. `redis-cli --latency` sends it for a second and reports the mean that the client saw, and `INFO commandstats` has the mean time of its execution.

    ::example both-sides

    Even on one machine, nearly all of the client's time is spent outside the command. That is why network delay hurts so much: it counts once for each **round trip**. Twenty reads in a row, with a delay of 20 ms each, take 400 ms. Sent together in one pipeline, they take a little over 20 ms.

    ::picture round-trips

    To confirm a suspicion, run `redis-cli --latency` twice: on the application's machine, and on the Redis machine itself. If only the first is slow, the network is the cause. Lost packets show up as occasional pauses of 200 ms or more, because TCP waits before it sends them again, so the p99 rises while the p50 stays normal.
  ar: |
    يقيس الخادم عمله وحده. أما العميل فيقيس معه طريق الذهاب والعودة وكل انتظار في الطوابير. فإذا طال انتظار العميل وسجل الأوامر البطيئة فارغ، فالفرق في الشبكة أو في العميل نفسه، كخادم تطبيق استُنفد معالجه.

    يقيس المثال الأمر `PING` من الجانبين. يرسله `redis-cli --latency` مدة ثانية ويذكر المتوسط الذي رآه العميل، ويعطي `INFO commandstats` متوسط مدة تنفيذه.

    ::example both-sides

    حتى على جهاز واحد يذهب وقت العميل كله تقريبًا خارج تنفيذ الأمر. ولهذا يضر تأخير الشبكة كثيرًا، فهو يُحسب مرة في كل **رحلة ذهاب وعودة** (round trip). عشرون قراءة متتالية، في كل منها تأخير 20 ms، تستغرق 400 ms. ولو أُرسلت معًا في pipeline واحد لاستغرقت أكثر قليلًا من 20 ms.

    ::picture round-trips

    وللتأكد شغّل `redis-cli --latency` مرتين: على جهاز التطبيق، وعلى جهاز Redis نفسه. فإن كان الأول وحده بطيئًا فالسبب الشبكة. أما ضياع الحزم فيظهر توقفات متفرقة مدتها 200 ms أو أكثر، لأن TCP ينتظر قبل أن يعيد إرسالها، فيرتفع p99 ويبقى p50 طبيعيًا.
mistake:
  en: Measuring from your own laptop. Its path to the server is not the application's path, so measure from the machine that has the problem.
  ar: القياس من حاسوبك الشخصي. فطريقه إلى الخادم غير طريق التطبيق، فقِس من الجهاز الذي فيه المشكلة.
slides:
  - example: both-sides
    say:
      en: If the client waits long and the slow log is empty, the time goes into the network, or into the client itself.
      ar: إذا طال انتظار العميل وسجل الأوامر البطيئة فارغ، فالوقت يضيع في الشبكة أو في العميل نفسه.
  - picture: round-trips
    title: { en: Delay counts for each round trip, ar: التأخير يتكرر مع كل رحلة }
    say:
      en: With 20 ms of delay, five reads in a row take 100 ms. In one pipeline, they take about 20 ms.
      ar: مع تأخير 20 ms تستغرق خمس قراءات متتابعة 100 ms. وفي pipeline واحد تستغرق نحو 20 ms.
notes:
  en: In the Class lab tab, slow down the network of redis-1 and run the example again. Ask beforehand which line will change. Only the client's. Undo the fault afterwards.
  ar: أبطئ شبكة العقدة الأولى من تبويب «مختبر الصف» وشغّل المثال ثانية. واسأل قبل ذلك أي سطر سيتغير. سطر العميل وحده. ثم تراجع عن العطل.
pictures:
  round-trips:
    caption:
      en: The same five reads cost five round trips, or one.
      ar: القراءات الخمس نفسها تكلّف خمس رحلات، أو رحلة واحدة.
    bars:
      - label: { en: One by one, ar: واحدة بعد أخرى }
        parts:
          - { size: 1, say: GET, tone: warn }
          - { size: 1, say: GET, tone: warn }
          - { size: 1, say: GET, tone: warn }
          - { size: 1, say: GET, tone: warn }
          - { size: 1, say: GET, tone: warn }
      - { label: pipeline, parts: [{ size: 1, say: 5 × GET, tone: good }, { size: 4 }] }
examples:
  both-sides:
    shell: |
      redis-cli -p {{redis-1.port}} --latency -i 1 --raw |
        awk '{ print "client:", $3, "ms for a PING" }'
      redis-cli -p {{redis-1.port}} INFO commandstats |
        awk -F '[=,]' '/^cmdstat_ping:/ { printf "server: %.4f ms for a PING\n", $6 / 1000 }'
    slow: true
    expect: ['^client: [\d.]+ ms', '^server: [\d.]+ ms']
