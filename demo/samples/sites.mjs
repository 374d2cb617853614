/** The texts of the sample sites. The town of Ferndale and all in it are fictitious. No dependencies. */

/**
 * @typedef {object} Site
 * @property {string} host its first label names the file in `pictures`
 * @property {string} title
 * @property {string} description
 * @property {string} color
 * @property {string} about
 * @property {[headline: string, lead: string, text: string][]} news one article for each of `DATES`
 */

/** Every site is captured at each of these times. */
export const DATES = ["2021-08-14T09:00:00Z", "2023-06-10T09:00:00Z", "2025-08-09T09:00:00Z"];

/** @type {Record<"town" | "nature" | "history", {title: string, text: string, sites: Site[]}>} */
export const COLLECTIONS = {
  town: {
    title: "Life in Ferndale",
    text: "The council, newspaper, shops and clubs of a fictitious town, and how their sites changed over the years.",
    sites: [
      {
        host: "council.example",
        title: "Ferndale Town Council",
        description: "Decisions, plans and public notices.",
        color: "#1f4e79",
        about:
          "The council has fifteen members and meets in the town hall on the first Monday of each month. Meetings are open to the public.",
        news: [
          [
            "Mill Bridge is closed after the flood",
            "Engineers have found cracks in two piers. The repair will cost 1.2 million and take one year.",
            "Until then, traffic crosses the river at Alder Ford. Households with flood damage can apply for a grant at the town hall.",
          ],
          [
            "Mill Bridge will be rebuilt",
            "Engineers have found cracks in all four piers. The repair will cost 3.4 million and take two more years.",
            "The council voted by nine to six to keep the stone arches. A footbridge will stay open during the work.",
          ],
          [
            "Mill Bridge is open again",
            "The bridge has new piers, a wider pavement and a cycle lane. The repair cost 3.9 million.",
            "The arches now let a third more water pass in a flood. The final accounts can be read at the library.",
          ],
        ],
      },
      {
        host: "courier.example",
        title: "The Ferndale Courier",
        description: "The valley's weekly newspaper.",
        color: "#9b2226",
        about:
          "The Courier has reported from the valley every Friday since 1887. Send letters and corrections to the editor at 4 Market Street.",
        news: [
          [
            "The night the river rose",
            "Two hundred homes were flooded, and the bridge is closed. Nobody was hurt.",
            "The water reached Market Street shortly after midnight. Volunteers carried the library's maps upstairs, and the school served breakfast to ninety people.",
          ],
          [
            "Traders count the cost of the detour",
            "Five shops have closed in the two years without a bridge.",
            "Customers from the east bank now drive eleven kilometres to the market. The council has agreed to halve the rent of the stalls.",
          ],
          [
            "Ferndale is one town again",
            "Three thousand people walked across Mill Bridge on its first morning.",
            "The school band led the way, followed by the number 2 bus. A brass line on the parapet marks the height of the flood.",
          ],
        ],
      },
      {
        host: "buses.example",
        title: "Valley Buses",
        description: "Routes, timetables and fares.",
        color: "#0b6e75",
        about:
          "We run six routes between Ferndale, the railway station and the hill villages. Children travel free, and every bus has a ramp.",
        news: [
          [
            "Route 2 is diverted",
            "Buses go by Alder Ford while the bridge is closed. Allow twenty minutes more.",
            "The stops at Mill Lane and the museum are not served. A single ticket still costs 1.80.",
          ],
          [
            "Our first electric buses",
            "Four quiet buses now serve the station and the hospital.",
            "They charge overnight at the depot, with power from the turbine at the weir. A single ticket costs 2.00.",
          ],
          [
            "Across the river every ten minutes",
            "Route 2 returns to Mill Bridge with a new timetable.",
            "The last bus waits for the end of the performance at the playhouse. A single ticket costs 2.20.",
          ],
        ],
      },
      {
        host: "bakery.example",
        title: "Millstone Bakery",
        description: "Bread, cakes and recipes.",
        color: "#8a4b14",
        about:
          "We bake with rye and wheat from three farms in the valley. The shop is open from seven until the bread is sold.",
        news: [
          [
            "We are still baking",
            "The flood ruined our oven, but the sourdough was on the top shelf.",
            "The school has lent us its kitchen for the summer. You will find our van at the market on Wednesdays and Saturdays.",
          ],
          [
            "The recipe for our rye loaf",
            "All it takes is flour, water, salt and a day of patience.",
            "Mix 500 g of rye flour, 400 g of water, 100 g of sourdough and 10 g of salt. Let it rise in a tin overnight, and bake it for an hour at 210 degrees.",
          ],
          [
            "Breakfast by the river",
            "Our new terrace has twelve tables and a view of the bridge.",
            "We serve warm rolls, plum jam and coffee until noon. Baking classes start again in October.",
          ],
        ],
      },
      {
        host: "playhouse.example",
        title: "The Lantern Playhouse",
        description: "The programme of the town's theatre.",
        color: "#6a1b4d",
        about:
          "The playhouse has 180 seats in the former corn exchange. Volunteers run the stage, the box office and the bar.",
        news: [
          [
            "The Tempest moves to the park",
            "While our stage dries out, we play under the chestnut trees.",
            "Bring a blanket and a torch. All takings go to the flood relief fund.",
          ],
          [
            "A season of comedies",
            "Twelfth Night opens the restored theatre in September.",
            "The Importance of Being Earnest follows in November. Auditions for the youth company are on Saturday morning.",
          ],
          [
            "High Water: a play by the town",
            "Forty neighbours tell the story of the flood in their own words.",
            "The script is based on interviews that the museum recorded. The last scene is played on the bridge, by lantern light.",
          ],
        ],
      },
      {
        host: "observatory.example",
        title: "Beacon Hill Observatory",
        description: "A club of amateur astronomers.",
        color: "#2d2f7a",
        about:
          "Our members built the dome and its telescope in 1974. Visitors are welcome on every clear Friday night.",
        news: [
          [
            "A good year for the Perseids",
            "We counted 212 meteors in one night.",
            "The street lights by the river have been out since the flood, so the sky was darker than any of us remember.",
          ],
          [
            "A new mirror for the telescope",
            "After two winters of grinding, Saturn has never looked sharper.",
            "The mirror is forty centimetres wide. School classes can book an evening free of charge.",
          ],
          [
            "The Milky Way is back",
            "The town's new lamps shine on the street and leave the sky dark.",
            "The council followed our advice for the lights on the bridge. Join our walk to the hilltop at the next new moon.",
          ],
        ],
      },
    ],
  },
  nature: {
    title: "Nature in the valley",
    text: "Surveys of the plants and animals around the fictitious town of Ferndale.",
    sites: [
      {
        host: "ferns.example",
        title: "The Fern Society",
        description: "Field notes on the valley's ferns.",
        color: "#1d5c4d",
        about:
          "We have mapped the ferns of the valley since 1952. Our herbarium of 4,000 sheets is kept at the university.",
        news: [
          [
            "What the flood left behind",
            "The royal ferns on the river bank have survived under the silt.",
            "Their rhizomes held the soil where the grass was washed away. We found 23 species in this summer's survey.",
          ],
          [
            "Rescuing the ferns of Mill Bridge",
            "Wall-rue and maidenhair spleenwort grow in its old mortar.",
            "We moved 140 plants to a greenhouse before the builders arrived. We found 24 species in this summer's survey.",
          ],
          [
            "The spleenworts have come home",
            "The masons used lime mortar, so ferns can root in the bridge again.",
            "Nine in ten of the rescued plants have put out new fronds. We found 26 species in this summer's survey.",
          ],
        ],
      },
      {
        host: "river.example",
        title: "Alder River Trust",
        description: "Water levels, wildlife and restoration.",
        color: "#14618f",
        about:
          "The trust looks after thirty kilometres of river. Volunteers test the water at twelve places every month.",
        news: [
          [
            "The highest water on record",
            "The gauge at the bridge showed 4.6 metres.",
            "A month of rain fell in two days. Straightened channels brought the flood from the moor to the town in three hours.",
          ],
          [
            "Giving the river its bends back",
            "Two restored meanders and a meadow will hold back the next flood.",
            "We have planted 6,000 alders and willows. Trout are already spawning in the new gravel beds.",
          ],
          [
            "Otters return to the Alder",
            "Our camera below the bridge has filmed a mother with two cubs.",
            "They are the first in forty years. Please keep dogs on a lead between the weir and the water meadow.",
          ],
        ],
      },
    ],
  },
  history: {
    title: "Local history",
    text: "The mills and railways of the fictitious town of Ferndale.",
    sites: [
      {
        host: "mill.example",
        title: "The Old Mill",
        description: "A working watermill and its exhibitions.",
        color: "#7a3e2b",
        about: "The mill ground the valley's grain from 1790 to 1961. It is now part of the town's museum.",
        news: [
          [
            "Help us to record the flood",
            "We are collecting photographs, messages and memories.",
            "The ground floor is closed, but the millers' account books are safe. They describe a similar flood in 1852.",
          ],
          [
            "Finds from under the bridge",
            "Builders have uncovered the oak posts of a medieval crossing.",
            "Tree rings date the timber to 1340. Coins, a shoe and an eel trap are on show in the grain loft.",
          ],
          [
            "The wheel turns again",
            "See the river drive the millstones every Sunday.",
            "Apprentices made 48 new paddles from elm. You can buy the flour in our shop, or taste it at the bakery by the bridge.",
          ],
        ],
      },
      {
        host: "railway.example",
        title: "Ferndale Steam Railway",
        description: "A quarry line run by volunteers.",
        color: "#37474f",
        about: "The line carried slate from the quarry until 1958. Our trains run at weekends from April to October.",
        news: [
          [
            "No trains this summer",
            "The flood has washed away eighty metres of track.",
            "The engines and carriages are undamaged. We need volunteers to rebuild the embankment by the river.",
          ],
          [
            "Our first freight in 65 years",
            "The railway is carrying stone for the new Mill Bridge.",
            "It comes from the same quarry as the stone of the original arches. Each train saves six journeys by lorry.",
          ],
          [
            "Bracken is one hundred years old",
            "Our oldest engine celebrates with a new boiler.",
            "She will pull every train in August. The signal box and the workshop are open to visitors.",
          ],
        ],
      },
    ],
  },
};
